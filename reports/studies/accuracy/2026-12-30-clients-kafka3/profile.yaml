# Hardware profile calibrated by kafkasim 0.1.0 on 2026-12-30, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 4 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=large-all}, measured 32.8 ms and simulated 18 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.080156 ms     # fitted, within a factor of 1.69, not determined by the data
rtt_same_rack_p99: 0.167359 ms # fitted, within a factor of 1.64, not determined by the data
rtt_cross_rack: 0.080156 ms    # fitted, within a factor of 1.69, not determined by the data
rtt_cross_rack_p99: 0.167359 ms # fitted, within a factor of 1.64, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 9.150028 ms        # fitted, within a factor of 1.47
cpu_per_request: 0.435317 ms   # fitted, within a factor of 1.10
cpu_idle: 0.03655741507166043  # measured 3 times, within a factor of 1.11
cpu_other: 0.10525861991496098 # measured once, within a factor of 1.80
wakeup: 0.029159 ms            # fitted, within a factor of 1.59
wakeup_p99: 0.552582 ms        # fitted, within a factor of 1.48
client_delay: 0.014493 ms      # fitted, within a factor of 1.87
client_delay_p99: 0.081316 ms  # fitted, within a factor of 1.76, not determined by the data
client_cpu: 0.513737 ms        # measured 9 times, within a factor of 1.26
java_client_cpu: 1.37449 ms    # measured 4 times, within a factor of 1.03
replica_delay: 0.475851 ms     # fitted, within a factor of 1.40
replica_delay_p99: 7.084614 ms # fitted, within a factor of 1.14
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 607.648043 ms        # measured 40 times, within a factor of 1.15
gc_every_p99: 1.7135800300000001 s # measured 40 times, within a factor of 1.25
gc_pause: 12.083308 ms         # measured 40 times, within a factor of 1.12
gc_pause_p99: 28.438716 ms     # measured 40 times, within a factor of 1.25
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 2.267937967 s      # measured 3 times, within a factor of 1.04
clean_load_p99: 2.434886708 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":435316.6819051473,"deviation":0.050522990859540394,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":9150028.181846239,"deviation":0.1956176228348824,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":29158.545906664305,"deviation":0.23507097725713746,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.2645736047440308,"deviation":0.1983370292665665,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":14492.906046158218,"deviation":0.31868500085651313,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.7413641884004059,"deviation":0.28945175854525,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":475851.2204327737,"deviation":0.17048355162739576,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.1608650359047294,"deviation":0.068087950947006,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":80156.48016069706,"deviation":0.2664399002842686,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.3164461856112883,"deviation":0.25201213576287135,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.03655741507166043,"deviation":0.05264856770369792,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":513736.9999999999,"deviation":0.11961117944213591,"source":"read","readings":9,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1374490.0000000007,"deviation":0.01663308205079839,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.10525861991496098,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":2267937967.000002,"deviation":0.0176279417432687,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.03053249072313715,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":607648043.0000011,"deviation":0.07046394663654588,"source":"read","readings":40,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.445653128518956,"deviation":0.11322770341445956,"source":"read","readings":40,"identified":true},
   {"name":"gc_pause","before":0,"after":12083307.99999999,"deviation":0.058174385658876795,"source":"read","readings":40,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.36792711430175795,"deviation":0.11322770341445956,"source":"read","readings":40,"identified":true}
  ],
  "covariance": [
   [0.002552572605393202,-0.0018734900378169288,-0.0045821946105389635,-0.00004677451767498672,0.004242539536105302,-0.0013188320849166087,-0.002905006555773461,0.00027713981127716717,-0.005094269147387485,-0.002255842116497875,0,0,0,0,0,0,0,0,0,0],
   [-0.0018734900378169288,0.038266254363570305,-0.011746839403599357,0.0020581311621076376,-0.0030955064446951236,0.009092519739987481,-0.003469136022855044,-0.0004766859488315279,0.011918805579793029,-0.001839838934435237,0,0,0,0,0,0,0,0,0,0],
   [-0.0045821946105389635,-0.011746839403599357,0.05525836434862563,-0.028726716650003453,0.007024189240237438,0.0024297978898257127,0.020045320712248918,-0.0029511746619119857,0.0008350518204631582,0.002092627279101771,0,0,0,0,0,0,0,0,0,0],
   [-0.00004677451767498672,0.0020581311621076376,-0.028726716650003453,0.039337577178286856,-0.021998694552809672,-0.0022951772426795603,-0.017447493961982273,0.002901529964829082,-0.005702375302225912,0.008012524775819685,0,0,0,0,0,0,0,0,0,0],
   [0.004242539536105302,-0.0030955064446951236,0.007024189240237438,-0.021998694552809672,0.10156012977091577,-0.02425404936894801,-0.0038622240945905034,0.0035878356166904575,-0.011449552961699187,-0.029706591279680443,0,0,0,0,0,0,0,0,0,0],
   [-0.0013188320849166087,0.009092519739987481,0.0024297978898257127,-0.0022951772426795603,-0.02425404936894801,0.08378232052493771,0.010741736366370627,-0.006183199418726396,0.019270745206912004,0.020935178530916875,0,0,0,0,0,0,0,0,0,0],
   [-0.002905006555773461,-0.003469136022855044,0.020045320712248918,-0.017447493961982273,-0.0038622240945905034,0.010741736366370627,0.02906464137549092,-0.00877874143736435,0.012019026608668288,-0.006434041273730747,0,0,0,0,0,0,0,0,0,0],
   [0.00027713981127716717,-0.0004766859488315279,-0.0029511746619119857,0.002901529964829082,0.0035878356166904575,-0.006183199418726396,-0.00877874143736435,0.004635969064161895,-0.006839491090485809,0.002871097879086696,0,0,0,0,0,0,0,0,0,0],
   [-0.005094269147387485,0.011918805579793029,0.0008350518204631582,-0.005702375302225912,-0.011449552961699187,0.019270745206912004,0.012019026608668288,-0.006839491090485809,0.070990220463491,0.0021203067784214442,0,0,0,0,0,0,0,0,0,0],
   [-0.002255842116497875,-0.001839838934435237,0.002092627279101771,0.008012524775819685,-0.029706591279680443,0.020935178530916875,-0.006434041273730747,0.002871097879086696,0.0021203067784214442,0.0635101165717639,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.002771871681250864,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.014306834247538836,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00027665941850859156,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00031074433010407516,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.004965167775597986,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.012820512820512818,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00338425914678773,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.012820512820512818]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0010823677500000001,"before":0.0009408507999999999,"fitted":0.0011264890217391305,"error":0.013740519111548824},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.001363562066473988,"before":0.0009962417884431707,"fitted":0.0013294003652569025,"error":0.011592111584125684},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0022396924000000003,"before":0.0012569249999999999,"fitted":0.0018683902500000007,"error":0.040691293789154384},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.0049240468200000016,"before":0.0017492376999999992,"fitted":0.003402874489999998,"error":0.12050355425390005},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.0038051834999999986,"before":0.0020341359999999993,"fitted":0.0037710503333333338,"error":0.01255097729337807},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.004520767762402089,"before":0.0021523943264023216,"fitted":0.00457836225946548,"error":0.020515512834074705},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.007122124099999997,"before":0.002638643100000001,"fitted":0.006923877799999998,"error":0.04086369582869771},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.014292418390000002,"before":0.0039029960399999987,"fitted":0.016254894019999997,"error":0.13304475004200192},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.001215999125,"before":0.0009482229999999999,"fitted":0.001263429363636364,"error":0.013774815620297027},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0017770360626029656,"before":0.001009958060506051,"fitted":0.0015678786935551807,"error":0.009693535777789851},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0034267133000000006,"before":0.0013162083000000002,"fitted":0.002297582466666666,"error":0.028370769296982356},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.007519108189999998,"before":0.0020506208,"fitted":0.006332743159999995,"error":0.058432764015845365},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.004452351249999998,"before":0.0020386025882352943,"fitted":0.004283960416666667,"error":0.01843077782851912},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.0059109730378657495,"before":0.0021643939763586945,"fitted":0.005461185315867317,"error":0.019113211070299944},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.011039538299999997,"before":0.0027837897272727273,"fitted":0.009271376979999999,"error":0.02740361822450262},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.023605411649999998,"before":0.004138598199999999,"fitted":0.020108737725000006,"error":0.04074479649102418},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.0073574399375000024,"before":0.007204095296875,"fitted":0.0074740295357142855,"error":0.013956787733075258},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.007237788213615539,"before":0.007042859499758499,"fitted":0.0073677176729183965,"error":0.009560230265680507},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.011445862099999994,"before":0.011340696025362317,"fitted":0.011691814347058824,"error":0.010194403033652422},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.013847264694999997,"before":0.012106761283333333,"fitted":0.013073467264705879,"error":0.00744625878104134},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.00983313058333333,"before":0.00831099931578947,"fitted":0.010560658,"error":0.007341208582498153},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.00988939956436731,"before":0.00819274464838974,"fitted":0.010602251582629108,"error":0.01086020381475497},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.01430114632727273,"before":0.012474095170469794,"fitted":0.015140782019999998,"error":0.03501701501416758},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.02256011239999999,"before":0.013761029873333335,"fitted":0.023624089125000018,"error":0.16702853851963095},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0012226555000000002,"before":0.0010632728235294119,"fitted":0.0013195944999999998,"error":0.015291989136223408},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0016941745359477125,"before":0.0012309305890710383,"fitted":0.0017287430200597527,"error":0.051745809226338514},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0027639804000000007,"before":0.0016629750000000001,"fitted":0.002586213700000003,"error":0.06355095418644854},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.007502888019999998,"before":0.0036102137000000012,"fitted":0.00730021831,"error":0.26410715715467137},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.004014078999999999,"before":0.0023136544285714293,"fitted":0.004314726049999999,"error":0.02887489923157126},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.00556428621604938,"before":0.0025400748214676892,"fitted":0.005278817838937317,"error":0.041537809145863955},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.010033561399999997,"before":0.003361586850000002,"fitted":0.008433390566666666,"error":0.09436290897926322},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.03275227060000001,"before":0.005697371419999998,"fitted":0.017950964849999983,"error":0.30837713127992017},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.006716073750000001,"before":0.006403038458904109,"fitted":0.007028978352071005,"error":0.002169204251695114},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.00689292172780602,"before":0.006046153569662546,"fitted":0.007362000136556617,"error":0.004138183062360923},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.008952763516666669,"before":0.006964787500000002,"fitted":0.009485399299999999,"error":0.005545029589892412},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.014703492405,"before":0.007790100010000003,"fitted":0.01878239855000002,"error":0.014174485011614299},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.010781582194444441,"before":0.00753635846917808,"fitted":0.011923787222972968,"error":0.002334458937540666},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.01239088529593046,"before":0.007320173364737999,"fitted":0.013711958845985368,"error":0.007879016383358257},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.018889113375000002,"before":0.00844964625212766,"fitted":0.02131886050000001,"error":0.016030868831117605},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.039805254990000004,"before":0.010472761423333326,"fitted":0.036933139702500006,"error":0.11008493289294415},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.0038526972999999988,"before":0.0020906461764705875,"fitted":0.0038608893000000016,"error":0.009179099183699035},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.0045205510740740735,"before":0.002202183575204228,"fitted":0.004648160072727271,"error":0.018404206560093814},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.00681656315,"before":0.0027152379499999994,"fitted":0.0069932365,"error":0.024176377948190594},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.014801632570000006,"before":0.0037821637899999997,"fitted":0.01580892115,"error":0.06367697297919524},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.004576597000000002,"before":0.0021014205492957743,"fitted":0.0043532281,"error":0.0068960583652733975},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.005931901711279461,"before":0.002237574768589394,"fitted":0.0053803283573462726,"error":0.013062924721063783},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.010885529400000005,"before":0.0028756650333333325,"fitted":0.008764620325000002,"error":0.018886686685365594},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.02287992819999999,"before":0.004238399674285713,"fitted":0.018507147550000016,"error":0.051726205762329586},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.009948500729166667,"before":0.008512222407051281,"fitted":0.010720272448648647,"error":0.005602282680383558},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.009979529266119317,"before":0.0083900245854902,"fitted":0.010783357240270864,"error":0.010671423197695677},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.014310129815789472,"before":0.012578350518283585,"fitted":0.015244181853448275,"error":0.030610547254990243},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.022686105437499993,"before":0.013925224849166664,"fitted":0.0236486647499999,"error":0.16725425272289884},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.0040878070000000015,"before":0.002471859407407408,"fitted":0.004495517153846152,"error":0.008910676758252642},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.0053043085047619065,"before":0.0027074048331509836,"fitted":0.005408144458122893,"error":0.01637501135885531},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.009153194333333331,"before":0.0034399369142857138,"fitted":0.008305867849999997,"error":0.048489519792517664},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.022917938500000002,"before":0.005987368520000001,"fitted":0.01849688039999999,"error":0.263866998377128},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.010967916999999999,"before":0.007641146135714286,"fitted":0.011733128466666664,"error":0.002728936961470338},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.012343859969732703,"before":0.007469875534751869,"fitted":0.013359792355472447,"error":0.0069722984380075365},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.0185886304,"before":0.00870154185,"fitted":0.02034771388888889,"error":0.014374053050480819},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.035132538840000005,"before":0.01134723043,"fitted":0.03525574558000003,"error":0.07571204612462525},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.8002889715655719,"before":0.3099530668761905,"fitted":0.705416294092857,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 4 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=large-all}, measured 32.8 ms and simulated 18 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2026-12-30","kafkasim":"0.1.0","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.08153078202995012},"kafka":"4.3.1","base":"container","seed":1,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"918fac67faae1ce6d06332176c5fbfe15bc68cd4077e1fcbec3d0d4ac3538e5e"}]}}
