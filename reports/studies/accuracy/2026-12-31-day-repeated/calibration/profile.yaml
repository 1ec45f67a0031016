# Hardware profile calibrated by kafkasim 0.0.0-dev on 2026-12-31, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 7 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-all}, measured 233 ms and simulated 81.7 ms.
# Warning: the measurements do not determine wakeup_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.066958 ms     # fitted, within a factor of 1.48
rtt_same_rack_p99: 0.132398 ms # fitted, within a factor of 1.71, not determined by the data
rtt_cross_rack: 0.066958 ms    # fitted, within a factor of 1.48
rtt_cross_rack_p99: 0.132398 ms # fitted, within a factor of 1.71, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 8.850697 ms        # fitted, within a factor of 1.51
cpu_per_request: 0.421011 ms   # fitted, within a factor of 1.07
cpu_idle: 0.05310502078032191  # measured 3 times, within a factor of 1.13
cpu_other: 0.03309842160268601 # measured once, within a factor of 1.80
wakeup: 0.047081 ms            # fitted, within a factor of 1.53
wakeup_p99: 0.315986 ms        # fitted, within a factor of 1.63, not determined by the data
client_delay: 0.017407 ms      # fitted, within a factor of 1.66
client_delay_p99: 0.082438 ms  # fitted, within a factor of 1.83, not determined by the data
client_cpu: 0.98997 ms         # measured 8 times, within a factor of 1.39
java_client_cpu: 1.429801 ms   # measured 4 times, within a factor of 1.05
replica_delay: 0.633914 ms     # fitted, within a factor of 1.38
replica_delay_p99: 11.090347 ms # fitted, within a factor of 1.17
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 492.665429 ms        # measured 56 times, within a factor of 1.11
gc_every_p99: 1.233727407 s    # measured 56 times, within a factor of 1.21
gc_pause: 14.975656 ms         # measured 56 times, within a factor of 1.11
gc_pause_p99: 37.378352 ms     # measured 56 times, within a factor of 1.21
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 2.763986724 s      # measured 3 times, within a factor of 1.18
clean_load_p99: 3.850953289 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":421010.550064963,"deviation":0.034962993308662,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":8850696.713653862,"deviation":0.21013637224718912,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":47080.9812078427,"deviation":0.21850602503840985,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":0.8183762096230315,"deviation":0.2503457002370141,"source":"fitted","identified":false},
   {"name":"client_delay","before":50000.00000000001,"after":17407.097522836157,"deviation":0.25925241204084054,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.6685029439235662,"deviation":0.30827489581668416,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":633914.0704959527,"deviation":0.16352830744586938,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.2302188677874286,"deviation":0.07804570009047192,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":66957.5711102164,"deviation":0.19838698905355842,"source":"fitted","identified":true},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.2930546165347019,"deviation":0.27280561640982937,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.05310502078032191,"deviation":0.06077000647710772,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":989969.9999999997,"deviation":0.16707034174972446,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1429800.999999999,"deviation":0.02520165688801926,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.03309842160268601,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":2763986724.000003,"deviation":0.082307667263129,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.14256106155624587,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":492665429.00000024,"deviation":0.052729959837911046,"source":"read","readings":56,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.39459488742122345,"deviation":0.09534625892455924,"source":"read","readings":56,"identified":true},
   {"name":"gc_pause","before":0,"after":14975655.99999998,"deviation":0.05254044639960322,"source":"read","readings":56,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.39317669301683195,"deviation":0.09534625892455924,"source":"read","readings":56,"identified":true}
  ],
  "covariance": [
   [0.0012224109011015442,-0.0011123819375155662,-0.002386370924499709,-0.0009024649388045022,0.004536894807617695,0.0008339555490669095,0.0006227670874381227,-0.0006205966436243329,-0.0010790909560393761,0.0005458537714486159,0,0,0,0,0,0,0,0,0,0],
   [-0.0011123819375155662,0.044157294941209235,-0.0012477539339283764,0.004742614843129668,-0.013738885482238006,-0.027599160461652148,0.00544415358218347,-0.0049492897519652045,0.002361494029096921,0.0035519177096385696,0,0,0,0,0,0,0,0,0,0],
   [-0.002386370924499709,-0.0012477539339283764,0.0477448829780862,-0.012571137372494,-0.018292827174231547,-0.011928186551505494,-0.011050201743802866,0.00195669657952091,-0.0038842839599968126,0.011864133844729941,0,0,0,0,0,0,0,0,0,0],
   [-0.0009024649388045022,0.004742614843129668,-0.012571137372494,0.06267296962716092,-0.008335865274827969,-0.00196177146403362,-0.00880293759645709,-0.0012825108659724421,-0.010736039809553684,0.0018517712664706594,0,0,0,0,0,0,0,0,0,0],
   [0.004536894807617695,-0.013738885482238006,-0.018292827174231547,-0.008335865274827969,0.06721181314899376,0.012711917419593294,0.00028473393227998445,0.0012161079969513695,-0.009069549531076531,-0.005832720983199132,0,0,0,0,0,0,0,0,0,0],
   [0.0008339555490669095,-0.027599160461652148,-0.011928186551505494,-0.00196177146403362,0.012711917419593294,0.09503341139078748,-0.008412685673130292,0.006229089998438627,-0.00006274144911817782,-0.016956912324675395,0,0,0,0,0,0,0,0,0,0],
   [0.0006227670874381227,0.00544415358218347,-0.011050201743802866,-0.00880293759645709,0.00028473393227998445,-0.008412685673130292,0.026741507336110783,-0.009792949808761692,0.0033814924948049213,-0.0008604769179125191,0,0,0,0,0,0,0,0,0,0],
   [-0.0006205966436243329,-0.0049492897519652045,0.00195669657952091,-0.0012825108659724421,0.0012161079969513695,0.006229089998438627,-0.009792949808761692,0.006091131302611889,-0.001671938556838152,-0.005636626061485021,0,0,0,0,0,0,0,0,0,0],
   [-0.0010790909560393761,0.002361494029096921,-0.0038842839599968126,-0.010736039809553684,-0.009069549531076531,-0.00006274144911817782,0.0033814924948049213,-0.001671938556838152,0.039357397425736705,0.002424354254926179,0,0,0,0,0,0,0,0,0,0],
   [0.0005458537714486159,0.0035519177096385696,0.011864133844729941,0.0018517712664706594,-0.005832720983199132,-0.016956912324675395,-0.0008604769179125191,-0.005636626061485021,0.002424354254926179,0.07442290434474697,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0036929936872277147,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.027912499092369723,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0006351235099014487,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.006774552090297958,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.002780448664507712,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009090909090909092,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0027604985078695794,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009090909090909092]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.001359871,"before":0.0012136759999999997,"fitted":0.0014346237499999997,"error":0.016614055064399058},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.001923639795321638,"before":0.0013613960307988448,"fitted":0.0017168602144896506,"error":0.08804100450367223},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0033734647999999995,"before":0.0016960169999999995,"fitted":0.002272460400000002,"error":0.11574547373528525},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.00906297286,"before":0.0026642020199999974,"fitted":0.005111479339999999,"error":0.8063663349059803},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.0048267258,"before":0.0024337065833333347,"fitted":0.004607544666666669,"error":0.005826057155335228},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.006703715588888889,"before":0.0026112035159144885,"fitted":0.005948722606017191,"error":0.024502422706451733},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.011010047,"before":0.0032727035000000002,"fitted":0.0098566136,"error":0.03796739668033636},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.03898081240000001,"before":0.005192907849999997,"fitted":0.0237292748,"error":0.2474268913345516},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0014151675,"before":0.0013053945000000005,"fitted":0.0017260697500000005,"error":0.018744093354951672},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.002051997902930402,"before":0.0014930682668142824,"fitted":0.002133895421833162,"error":0.02820522902995135},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0038969337000000007,"before":0.002046068500000001,"fitted":0.0033105918749999994,"error":0.059986162185049804},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.010372382179999999,"before":0.003652566170000001,"fitted":0.009025945149999996,"error":0.19197192339743216},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.00596787175,"before":0.002546833392857143,"fitted":0.005845576357142855,"error":0.013495864865939015},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.007922430179054056,"before":0.0028157879820985953,"fitted":0.007913691672249309,"error":0.0275772933279274},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.015037234300000007,"before":0.0036709374875000013,"fitted":0.014424005300000006,"error":0.04074454243858782},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.030938234800000002,"before":0.006665747635,"fitted":0.03373989846499999,"error":0.12300936286934112},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.007647231250000001,"before":0.00754612489473684,"fitted":0.007841468026315787,"error":0.012736442627101552},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.00755721939644839,"before":0.007403244754821242,"fitted":0.007748708896980365,"error":0.01072328786670572},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.011855713653846158,"before":0.011690685400000003,"fitted":0.012010342761271674,"error":0.02704114063464033},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.015333784650000001,"before":0.012595968389230773,"fitted":0.013757924810000014,"error":0.05741189343297831},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.011370494999999998,"before":0.008613992147435901,"fitted":0.011708569833333333,"error":0.01088356025298286},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.011851073355790403,"before":0.008558883284191765,"fitted":0.012314956094162853,"error":0.011966212705881763},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.016612555825000007,"before":0.012844276112295086,"fitted":0.017897503413461538,"error":0.04622423715987409},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.037824757179999995,"before":0.014394490594999993,"fitted":0.03685264026333325,"error":0.19632179648444392},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0016117755000000001,"before":0.0013780760000000002,"fitted":0.0016227838125000003,"error":0.00696542838029623},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.002101931516339869,"before":0.001600955239977728,"fitted":0.0021592128379958235,"error":0.033116647161010065},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.003681484400000001,"before":0.002179891100000001,"fitted":0.00327065575,"error":0.03835806466851555},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.007584808020000003,"before":0.004981391320000001,"fitted":0.009242214350000008,"error":0.21123483650713337},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.00542719975,"before":0.0026977742272727276,"fitted":0.005285887374999997,"error":0.014027619573721232},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.006709849311111113,"before":0.003222937079564032,"fitted":0.006822504906289046,"error":0.05084828583695645},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.010960895499999998,"before":0.0043069431250000005,"fitted":0.011827608650000002,"error":0.06748078088800308},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.022403480750000006,"before":0.013068696775000008,"fitted":0.028212919824999995,"error":0.32462070740678717},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.007868043409090905,"before":0.006922393090625002,"fitted":0.0077529085999999995,"error":0.0017794633012204345},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.008654369507355862,"before":0.006748144379063761,"fitted":0.008927445510819242,"error":0.0059629664858779465},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.012234751624999998,"before":0.007910813313333334,"fitted":0.01253539785,"error":0.01035559466777376},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.024145100374999996,"before":0.010660194663333329,"fitted":0.03160670179999992,"error":0.06026442964554287},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.017072127499999996,"before":0.008223489426605507,"fitted":0.018582503639534884,"error":0.0026173866049938868},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.02762471396140072,"before":0.008277919475922373,"fitted":0.023651731870536388,"error":0.018755046430302773},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.046491237700000035,"before":0.009661643949999998,"fitted":0.04470501823888888,"error":0.027820325928673645},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.23324000168999995,"before":0.018416271350000013,"fitted":0.0817450180474999,"error":0.29570355915359275},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.0047431675,"before":0.0024760317499999992,"fitted":0.004719304304347824,"error":0.012650533605513698},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.00624914016096866,"before":0.002679015402820941,"fitted":0.0059931904476224545,"error":0.03144476961083032},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.010138418800000003,"before":0.003262873300000001,"fitted":0.00984088544,"error":0.06548344901563571},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.026802912300000006,"before":0.005547376055000001,"fitted":0.02254635005000001,"error":0.338964523450174},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.006078463000000002,"before":0.0025849850500000004,"fitted":0.005758975500000003,"error":0.006626596330661779},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.00776825443585237,"before":0.0029042110737161784,"fitted":0.007577697178019223,"error":0.015822975064563326},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.014378597600000001,"before":0.0037934420666666663,"fitted":0.013417403266666678,"error":0.03471246357173419},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.030232411849999995,"before":0.0077588064799999955,"fitted":0.030843862400000015,"error":0.18183620475621118},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.0112361463,"before":0.008874888738095237,"fitted":0.011936835983333333,"error":0.007774904430232534},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.011656975686525926,"before":0.00878805592392333,"fitted":0.012459476825570331,"error":0.01100820316558861},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.01638264977058823,"before":0.012975616947641506,"fitted":0.017954678499999998,"error":0.03580105301010662},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.03260612555000003,"before":0.014617715335454539,"fitted":0.03471223383333333,"error":0.16485288123266756},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.005543935624999999,"before":0.0029034491749999995,"fitted":0.0054329337999999994,"error":0.011300283074308642},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.0066093565652173905,"before":0.003336501103828147,"fitted":0.006932543403252713,"error":0.036701694653454964},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.0106135543,"before":0.004335410587499999,"fitted":0.011470672400000008,"error":0.05553154337660941},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.02200633265,"before":0.012474449230000005,"fitted":0.0272655974,"error":0.27289159833519644},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.016853674500000006,"before":0.008454542382978724,"fitted":0.017583791954918028,"error":0.003586193837061331},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.02348871908492443,"before":0.00887487121645695,"fitted":0.021303028717839304,"error":0.01892049314080003},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.03653413473333333,"before":0.011253987111111113,"fitted":0.036789824479545444,"error":0.02453418728775641},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.17234395064000013,"before":0.02082734,"fitted":0.07203035468200003,"error":0.16784545766883324},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.8926144371174987,"before":0.36299372458095236,"fitted":0.7232743073285713,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 7 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-all}, measured 233 ms and simulated 81.7 ms",
   "the measurements do not determine wakeup_spread, so its value comes mostly from the profile container",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2026-12-31","kafkasim":"0.0.0-dev","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.023333333333333317},"kafka":"4.3.1","base":"container","seed":3106,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"2b661fffc934190a2adfcc43408c4cd26caca73e43bdccce7ba019af44764cd6"}]}}
