# Hardware profile calibrated by kafkasim 0.1.0 on 2026-12-28, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the measurement of calibration was disturbed, other processes used 0.17 cores; stop other work on this machine and calibrate again.
# Warning: the fit is poor: 21 of 61 values are more than 25 % off; the worst is the p90 of produce.latency{producer=usual-leader}, measured 173 ms and simulated 50 ms.
# Warning: the measurements do not determine wakeup_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.103719 ms     # fitted, within a factor of 1.97, not determined by the data
rtt_same_rack_p99: 0.336815 ms # fitted, within a factor of 2.16, not determined by the data
rtt_cross_rack: 0.103719 ms    # fitted, within a factor of 1.97, not determined by the data
rtt_cross_rack_p99: 0.336815 ms # fitted, within a factor of 2.16, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 4.984446 ms        # fitted, within a factor of 1.81
cpu_per_request: 1.108091 ms   # fitted, within a factor of 1.10
cpu_idle: 0.06330009622231172  # measured 3 times, within a factor of 1.00
cpu_other: 0.20601344742607702 # measured once, within a factor of 1.80
wakeup: 0.035032 ms            # fitted, within a factor of 2.41
wakeup_p99: 0.644823 ms        # fitted, within a factor of 1.91, not determined by the data
client_delay: 0.304846 ms      # fitted, within a factor of 1.93
client_delay_p99: 4.457062 ms  # fitted, within a factor of 1.90, not determined by the data
client_cpu: 1.154432 ms        # measured 9 times, within a factor of 1.31
java_client_cpu: 2.145414 ms   # measured 4 times, within a factor of 1.09
replica_delay: 1.276523 ms     # fitted, within a factor of 1.79
replica_delay_p99: 29.638406 ms # fitted, within a factor of 1.51
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 573.348784 ms        # measured 62 times, within a factor of 1.05
gc_every_p99: 871.421236 ms    # measured 62 times, within a factor of 1.19
gc_pause: 27.071382 ms         # measured 62 times, within a factor of 1.13
gc_pause_p99: 83.580337 ms     # measured 62 times, within a factor of 1.19
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.528550065 s      # measured 3 times, within a factor of 1.10
clean_load_p99: 4.310241901 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":1108090.9962236485,"deviation":0.047723855560095285,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":4984445.997847356,"deviation":0.30381643993432966,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":35032.03972298889,"deviation":0.4477803788204116,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.252054154568193,"deviation":0.3310219042982451,"source":"fitted","identified":false},
   {"name":"client_delay","before":50000.00000000001,"after":304846.33360620367,"deviation":0.33444831742817405,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":1.1530684258551456,"deviation":0.3272940733429908,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":1276522.5626035035,"deviation":0.29563821245167865,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.3518747948769465,"deviation":0.21118898554148605,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":103719.14110616976,"deviation":0.34606293554223666,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.5063084771771565,"deviation":0.39404905347319075,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.06330009622231172,"deviation":0.00014924987019437381,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1154432,"deviation":0.13841972718446846,"source":"read","readings":9,"identified":true},
   {"name":"java_client_cpu","before":0,"after":2145413.9999999995,"deviation":0.04182276203010245,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.20601344742607702,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3528550064.9999948,"deviation":0.049662316042640486,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.08601765462028162,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":573348784.0000005,"deviation":0.022853943303536996,"source":"read","readings":62,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.17995212944016806,"deviation":0.09053574604251853,"source":"read","readings":62,"identified":true},
   {"name":"gc_pause","before":0,"after":27071381.999999985,"deviation":0.06154333120357812,"source":"read","readings":62,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.4845926727069846,"deviation":0.09053574604251853,"source":"read","readings":62,"identified":true}
  ],
  "covariance": [
   [0.0022775663895208374,0.0016292721996205002,-0.001035969976710994,0.004560463665897242,-0.0023412316129195368,-0.003687945076661938,-0.0011377797176318366,-0.003841584338461261,-0.0017057070845405368,0.007969541812011463,0,0,0,0,0,0,0,0,0,0],
   [0.0016292721996205002,0.09230442917437015,0.020354496160069763,-0.002993990904944791,-0.028613158030151988,-0.00034161549588698683,0.007239406922049793,-0.020890043086289053,-0.02768933619195036,-0.011713465287772864,0,0,0,0,0,0,0,0,0,0],
   [-0.001035969976710994,0.020354496160069763,0.20050726765655133,0.02071179883022462,-0.03134602498344523,-0.016617974593722003,-0.033375346605112786,0.010414201477097037,0.018156848994503247,0.011198673533945845,0,0,0,0,0,0,0,0,0,0],
   [0.004560463665897242,-0.002993990904944791,0.02071179883022462,0.10957550112523652,-0.010205936386952497,-0.008278683505349296,-0.009069381450534151,-0.00830218723951514,0.00004024816982587428,-0.007565701610456893,0,0,0,0,0,0,0,0,0,0],
   [-0.0023412316129195368,-0.028613158030151988,-0.03134602498344523,-0.010205936386952497,0.11185567703053667,-0.036780045079637676,0.050318840300616036,-0.0009275343508838797,0.013349417873850978,-0.028906284413190295,0,0,0,0,0,0,0,0,0,0],
   [-0.003687945076661938,-0.00034161549588698683,-0.016617974593722003,-0.008278683505349296,-0.036780045079637676,0.10712141044544704,0.018597852206110342,-0.012049332710628967,-0.015438138696073486,0.008106395965128492,0,0,0,0,0,0,0,0,0,0],
   [-0.0011377797176318366,0.007239406922049793,-0.033375346605112786,-0.009069381450534151,0.050318840300616036,0.018597852206110342,0.08740195266162389,-0.03431803102498819,-0.010044528860540221,-0.016411817791815653,0,0,0,0,0,0,0,0,0,0],
   [-0.003841584338461261,-0.020890043086289053,0.010414201477097037,-0.00830218723951514,-0.0009275343508838797,-0.012049332710628967,-0.03431803102498819,0.044600787614042,0.002615417195273549,-0.001321943788786871,0,0,0,0,0,0,0,0,0,0],
   [-0.0017057070845405368,-0.02768933619195036,0.018156848994503247,0.00004024816982587428,0.013349417873850978,-0.015438138696073486,-0.010044528860540221,0.002615417195273549,0.11975955535611023,-0.009897871692623019,0,0,0,0,0,0,0,0,0,0],
   [0.007969541812011463,-0.011713465287772864,0.011198673533945845,-0.007565701610456893,-0.028906284413190295,0.008106395965128492,-0.016411817791815653,-0.001321943788786871,-0.009897871692623019,0.15527465654311753,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,2.2275523753037434e-8,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.019160020873822677,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.001749143423826579,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0024663456347191067,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0005223027245212835,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00819672131147541,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.003787581615633312,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00819672131147541]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.005767166999999999,"before":0.0014669140000000004,"fitted":0.004812799249999999,"error":0.01479352123246971},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.010085786763005783,"before":0.0016561225850047758,"fitted":0.006404876656064314,"error":0.04798416859661773},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.017720934000000008,"before":0.0021402962666666665,"fitted":0.010385816650000004,"error":0.04686651452940763},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.09320267722,"before":0.0038955412299999997,"fitted":0.03491626968999998,"error":0.14847514324812885},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.020217855499999996,"before":0.0027402235000000014,"fitted":0.016318463,"error":0.01170806129157228},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.03594631449608355,"before":0.003147741803191489,"fitted":0.024051596236451377,"error":0.07033564808085148},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.06965166009999998,"before":0.0038100990999999987,"fitted":0.048050994599999994,"error":0.0952391063003485},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.24388304879,"before":0.008279162560000003,"fitted":0.11247550457999997,"error":0.7747215480856952},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.007446527499999999,"before":0.0016389118750000002,"fitted":0.007574088857142857,"error":0.011402380534709738},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.010828484611202633,"before":0.0020812165717821788,"fitted":0.011681285202822246,"error":0.05451848716280947},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.022236364500000005,"before":0.0029747881333333343,"fitted":0.024130354999999985,"error":0.050487653988078446},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.06015287202999999,"before":0.00789118912,"fitted":0.06390022091999992,"error":0.22355009091834535},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.0750168745,"before":0.0030663283076923075,"fitted":0.0800100935,"error":0.024349290992543734},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.08888596324268504,"before":0.004013435191032607,"fitted":0.09152387614155927,"error":0.09559420591287893},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.17744527315000003,"before":0.0051527675000000005,"fitted":0.17613455264999994,"error":0.10763829150817475},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.27912044524999996,"before":0.027734834999999992,"fitted":0.272222562375,"error":0.4758250169315682},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.012697599499999997,"before":0.007831351207317074,"fitted":0.01320948917567568,"error":0.007702995087448673},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.01419342015928431,"before":0.007709599727029541,"fitted":0.014812634411673584,"error":0.007169759960069613},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.024732349785714286,"before":0.01196667278571429,"fitted":0.023267394032258065,"error":0.010516669339971831},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.04104781807,"before":0.01305892968846154,"fitted":0.05345552983333333,"error":0.014358094838528027},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.045694975374999995,"before":0.009109108216867473,"fitted":0.051540892677419355,"error":0.006481928014093573},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.057735171366652016,"before":0.009305065009467721,"fitted":0.0630258898180337,"error":0.0304086599605752},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.11251220460000003,"before":0.013302402700000002,"fitted":0.11782848464,"error":0.04399062302378839},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.21272461237999987,"before":0.02971140060000004,"fitted":0.19932381166000016,"error":0.2985492757422537},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.004767743,"before":0.0016579339999999994,"fitted":0.005244050214285714,"error":0.02333933217385695},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.007043193169934638,"before":0.002227464632786885,"fitted":0.006886745283397355,"error":0.09850618414348541},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.013415218800000005,"before":0.0030419623333333328,"fitted":0.011607517633333331,"error":0.12643148400172943},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.029683874900000004,"before":0.008903064900000002,"fitted":0.03362914247000002,"error":0.6848919252618859},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.016383998999999996,"before":0.0031047669999999987,"fitted":0.017426021500000007,"error":0.03147079602809526},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.027341420879629635,"before":0.00405873643373494,"fitted":0.025082022239518473,"error":0.08035011984006825},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.047002418600000005,"before":0.005639372599999999,"fitted":0.05034475509999999,"error":0.14427701062282122},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.296495349,"before":0.020561263900000005,"fitted":0.11166154656499995,"error":0.6614340411241745},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.021053439749999996,"before":0.0074212063181818165,"fitted":0.01336307872058823,"error":0.003908391823244976},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.05805040519475947,"before":0.0076798738716338105,"fitted":0.023637475755456775,"error":0.016538603914554605},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.17324223103333336,"before":0.009214022431034486,"fitted":0.04995317748750002,"error":0.02179081272559304},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.40654864312499994,"before":0.016406117725000006,"fitted":0.14858059736500023,"error":0.12149230187663936},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.2785467239285714,"before":0.009027477113636365,"fitted":0.3401205124259259,"error":0.006022438706706446},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.4582684502070328,"before":0.010168923293361741,"fitted":0.35380791606237244,"error":0.03380000501623872},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":1.2777248079,"before":0.01168980121111111,"fitted":0.5159039510217392,"error":0.04249807601774373},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":2.0800497245175,"before":0.04697685975499996,"fitted":0.7055280697220002,"error":0.29989287615309557},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.018688682500000005,"before":0.0028161357666666663,"fitted":0.016053978500000003,"error":0.00816417945680464},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.031388742331961594,"before":0.003170132023546371,"fitted":0.022625286675427538,"error":0.051920079575768885},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.0622723071,"before":0.0038410640800000005,"fitted":0.04410572749999999,"error":0.07746251110939455},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.21795176377,"before":0.007067729540000005,"fitted":0.10130554834999994,"error":0.7349716721834008},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.042336254999999996,"before":0.0030788575813953485,"fitted":0.04624110854166666,"error":0.010619844715089673},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.0628802252878788,"before":0.004072324098687807,"fitted":0.0657741398187955,"error":0.07469538301857917},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.14368986446666668,"before":0.005407448133333335,"fitted":0.1451013293117647,"error":0.06380282548126748},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.2627312024399999,"before":0.0273232682,"fitted":0.24441782253000024,"error":0.38332015661292096},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.03659093316666667,"before":0.009374597030000003,"fitted":0.0405582014702381,"error":0.007017655476598379},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.046476449927750414,"before":0.009545628846528853,"fitted":0.05156300861076561,"error":0.027189015192638073},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.09230745587500001,"before":0.01346745160045871,"fitted":0.09821400961194028,"error":0.04469159706337727},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.18340904877499992,"before":0.029189242487499992,"fitted":0.18390450098999986,"error":0.28461625891093595},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.016121854999999997,"before":0.0033677311,"fitted":0.017006591499999998,"error":0.01337895854854657},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.027100937309523808,"before":0.004343725820568929,"fitted":0.02346664363236532,"error":0.08750416034615346},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.04325375900000001,"before":0.0056721405999999985,"fitted":0.04455792545000001,"error":0.08290302904077337},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.2995781625000001,"before":0.0259155554,"fitted":0.10288627663999986,"error":0.5137105552122333},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.15298723760000002,"before":0.009646938041916166,"fitted":0.18370595578260868,"error":0.006730911509626232},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.30814970689681603,"before":0.011604572753701976,"fitted":0.22086841539454002,"error":0.020363796540102803},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.7082781347333332,"before":0.01645860993846154,"fitted":0.44865609430769227,"error":0.03411796826975604},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":1.9760205003599998,"before":0.048769269680000005,"fitted":0.6566429634647061,"error":0.17293879992202113},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.078036184127079,"before":0.3989673491619048,"fitted":1.1757337864642856,"error":0.02}
  ],
  "warnings": [
   "the measurement of calibration was disturbed, other processes used 0.17 cores; stop other work on this machine and calibrate again",
   "the fit is poor: 21 of 61 values are more than 25 % off; the worst is the p90 of produce.latency{producer=usual-leader}, measured 173 ms and simulated 50 ms",
   "the measurements do not determine wakeup_spread, so its value comes mostly from the profile container",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2026-12-28","kafkasim":"0.1.0","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.03660565723793674},"kafka":"4.3.1","base":"container","seed":1,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"334acb2561bda8ac667857739135d01c8cab46f90870408536fa2d8d8f21bfad","warnings":["repetition 1 was disturbed: other processes used 0.17 cores"]}]}}
