# Hardware profile calibrated by kafkasim 0.0.0-dev on 2026-12-31, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 23 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 101 ms and simulated 221 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.091782 ms     # fitted, within a factor of 1.61, not determined by the data
rtt_same_rack_p99: 0.307764 ms # fitted, within a factor of 1.63, not determined by the data
rtt_cross_rack: 0.091782 ms    # fitted, within a factor of 1.61, not determined by the data
rtt_cross_rack_p99: 0.307764 ms # fitted, within a factor of 1.63, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 5.131011 ms        # fitted, within a factor of 1.47
cpu_per_request: 1.14449 ms    # fitted, within a factor of 1.13
cpu_idle: 0.07763595368315751  # measured 3 times, within a factor of 1.08
cpu_other: 0.08697767978643005 # measured once, within a factor of 1.80
wakeup: 0.207029 ms            # fitted, within a factor of 1.47
wakeup_p99: 13.485336 ms       # fitted, within a factor of 1.14
client_delay: 0.060115 ms      # fitted, within a factor of 1.65
client_delay_p99: 0.150464 ms  # fitted, within a factor of 1.60, not determined by the data
client_cpu: 2.054451 ms        # measured 8 times, within a factor of 1.35
java_client_cpu: 2.496405 ms   # measured 4 times, within a factor of 1.12
replica_delay: 0.302792 ms     # fitted, within a factor of 1.58
replica_delay_p99: 24.596614 ms # fitted, within a factor of 1.39
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 762.482291 ms        # measured 53 times, within a factor of 1.08
gc_every_p99: 1.44483023 s     # measured 53 times, within a factor of 1.21
gc_pause: 28.697759 ms         # measured 53 times, within a factor of 1.12
gc_pause_p99: 78.32488 ms      # measured 53 times, within a factor of 1.21
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.0396013 s        # measured 3 times, within a factor of 1.06
clean_load_p99: 3.405585119 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":1144490.4819036503,"deviation":0.06053526913023725,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":5131010.967453342,"deviation":0.1979215255271582,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":207028.7952970724,"deviation":0.19577514564474274,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.795302993135614,"deviation":0.0661621917404848,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":60114.76631486468,"deviation":0.25693860085137776,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.3943809195201218,"deviation":0.2402521427908077,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":302792.2075504952,"deviation":0.23466329075343179,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.8902237329420148,"deviation":0.16910870514986528,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":91782.19408816782,"deviation":0.24339211619619175,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.520093296968696,"deviation":0.24831142792514949,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.07763595368315751,"deviation":0.037507961163855165,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":2054450.9999999986,"deviation":0.15165886231692802,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":2496404.999999999,"deviation":0.058597240363968434,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.08697767978643005,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3039601299.999995,"deviation":0.02821555188808913,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.048870769381431374,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":762482290.9999989,"deviation":0.03774003601103929,"source":"read","readings":53,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.2747516094189979,"deviation":0.09805806756909202,"source":"read","readings":53,"identified":true},
   {"name":"gc_pause","before":0,"after":28697759.000000045,"deviation":0.05928449582872053,"source":"read","readings":53,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.4315976470543877,"deviation":0.09805806756909202,"source":"read","readings":53,"identified":true}
  ],
  "covariance": [
   [0.0036645188086702547,-0.0016735831720474043,-0.0017015911251304886,0.00018009178771163556,0.0022912663650654307,0.0005411748887857565,-0.0034503506000085797,-0.00636920124881143,-0.002792214068787185,-0.0026808238934685207,0,0,0,0,0,0,0,0,0,0],
   [-0.0016735831720474043,0.03917293026699753,0.006311869120587516,0.0020198199100278707,0.020013721530415758,0.0066814327717521806,-0.007973910767282513,0.005918289578926934,-0.0019845002533012087,0.012932390454278412,0,0,0,0,0,0,0,0,0,0],
   [-0.0017015911251304886,0.006311869120587516,0.03832790765222023,-0.002369310788262746,0.010532258551278501,-0.006186632412206894,-0.006826927946544592,-0.0003850683136001039,-0.005068228788484855,-0.01351362336298282,0,0,0,0,0,0,0,0,0,0],
   [0.00018009178771163556,0.0020198199100278707,-0.002369310788262746,0.0043774356159046734,0.0016679011366163173,-0.0033651802577685935,-0.007368152419550992,-0.0027125455188791664,-0.000940406682016847,-0.003993288491458919,0,0,0,0,0,0,0,0,0,0],
   [0.0022912663650654307,0.020013721530415758,0.010532258551278501,0.0016679011366163173,0.06601744460746363,0.00434754976817286,-0.02116278046439194,-0.0014117056849649355,-0.03065755236515329,0.009114321640106974,0,0,0,0,0,0,0,0,0,0],
   [0.0005411748887857565,0.0066814327717521806,-0.006186632412206894,-0.0033651802577685935,0.00434754976817286,0.057721092115574656,0.0013189489311187198,0.0031656550940483245,-0.0028014051794778725,0.01943108818507216,0,0,0,0,0,0,0,0,0,0],
   [-0.0034503506000085797,-0.007973910767282513,-0.006826927946544592,-0.007368152419550992,-0.02116278046439194,0.0013189489311187198,0.05506686002722966,-0.0017784005737872003,0.024427413381307782,0.0011487489774623244,0,0,0,0,0,0,0,0,0,0],
   [-0.00636920124881143,0.005918289578926934,-0.0003850683136001039,-0.0027125455188791664,-0.0014117056849649355,0.0031656550940483245,-0.0017784005737872003,0.028597754157464076,0.0021025620998052297,0.026030768039798657,0,0,0,0,0,0,0,0,0,0],
   [-0.002792214068787185,-0.0019845002533012087,-0.005068228788484855,-0.000940406682016847,-0.03065755236515329,-0.0028014051794778725,0.024427413381307782,0.0021025620998052297,0.05923972222646051,0.011638615502587506,0,0,0,0,0,0,0,0,0,0],
   [-0.0026808238934685207,0.012932390454278412,-0.01351362336298282,-0.003993288491458919,0.009114321640106974,0.01943108818507216,0.0011487489774623244,0.026030768039798657,0.011638615502587506,0.06165856523822671,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0014068471506692673,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.02300041051926493,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0034336365782726913,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00079611736834945,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0014243103181145425,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009615384615384616,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.003514651445665582,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009615384615384616]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.007675903500000001,"before":0.0020507299999999993,"fitted":0.0062652412,"error":0.04174651705705781},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.013490256798927616,"before":0.0025949726608695653,"fitted":0.010833233162427323,"error":0.06331837693969303},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0317652985,"before":0.0038502390000000014,"fitted":0.01893662625,"error":0.11672324552155461},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.06901465061000002,"before":0.00859013105,"fitted":0.10236198864,"error":0.3263581492670116},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.028147711500000006,"before":0.0036495355000000004,"fitted":0.024444927000000005,"error":0.011526657336207063},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.06272688265465465,"before":0.004267348483469094,"fitted":0.039203747235272986,"error":0.04194470330140449},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.16971202489999998,"before":0.005888955300000001,"fitted":0.08621042259999999,"error":0.07653199885829161},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.42327867325,"before":0.014422179710000005,"fitted":0.20687355845999994,"error":0.5081392357216449},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.011501567000000008,"before":0.0027324865555555552,"fitted":0.008465846499999999,"error":0.05478812075085289},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.014859443496428568,"before":0.003637929390112995,"fitted":0.013372534265215558,"error":0.08368673926298077},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.031031295500000007,"before":0.006493524999999998,"fitted":0.027800371000000004,"error":0.10189820366608317},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.0551026684,"before":0.0156499962,"fitted":0.07966381308000003,"error":0.1895163361706092},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.15138815925,"before":0.00473208388235294,"fitted":0.1601699835,"error":0.028399340926706228},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.14567518771031096,"before":0.006106786765449441,"fitted":0.16130534294865267,"error":0.09977181292789442},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.24793579429999998,"before":0.009655636666666667,"fitted":0.26766999498,"error":0.11473710081529598},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.29558308775,"before":0.030959206000000003,"fitted":0.3804967722499999,"error":0.46355309221699714},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.015417343499999996,"before":0.008437573323863634,"fitted":0.014258391447368422,"error":0.015237446065797366},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.01795737388076417,"before":0.00835430996834575,"fitted":0.018070837234773228,"error":0.009328698808092619},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.02959605700000002,"before":0.012675734501769911,"fitted":0.031230361062499996,"error":0.02042677750301469},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.06336806866000001,"before":0.01423520906294117,"fitted":0.08956346302249985,"error":0.02738341040591125},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.10118758300000001,"before":0.009920005586419756,"fitted":0.09309338375384614,"error":0.011792565681345799},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.11751422469793499,"before":0.010124535724049118,"fitted":0.10564589466575061,"error":0.023402905405571377},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.22617784280000006,"before":0.014289822235384619,"fitted":0.20124115163703707,"error":0.058192919235419534},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.3094557489999999,"before":0.026971012575000005,"fitted":0.3253241990000007,"error":0.2871653158987192},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.004317183499999999,"before":0.0023956475625000005,"fitted":0.006752255875000002,"error":0.024822453208962446},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.006452363117056857,"before":0.0033507498257703086,"fitted":0.009922715473195443,"error":0.10695430267437563},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.013929676700000003,"before":0.005433343375000002,"fitted":0.0181600255,"error":0.10212302115549911},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.02850881534999999,"before":0.01412792305,"fitted":0.05417336800999999,"error":0.4201482972747014},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.014450686999999999,"before":0.003940351000000001,"fitted":0.02417732175,"error":0.04400944405033637},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.026754319455696205,"before":0.005438256682746877,"fitted":0.03483110535458658,"error":0.08960313476828732},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.06611271640000001,"before":0.008100249200000003,"fitted":0.06769213417500002,"error":0.1188297511402428},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.15357444003999998,"before":0.034783886979999984,"fitted":0.18071683003000003,"error":0.32085180944120817},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.023101439500000005,"before":0.010573311328124996,"fitted":0.013432148416666666,"error":0.028831323986718383},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.028697630205292708,"before":0.014667412028408721,"fitted":0.02717804064901262,"error":0.045689534956321186},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.05372641190000001,"before":0.026757693149999994,"fitted":0.05740691358000003,"error":0.044747082659519266},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.10067902457999997,"before":0.065600880145,"fitted":0.22072262556500044,"error":0.0694488191891653},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.426141286,"before":0.013323362499999995,"fitted":0.502808575484375,"error":0.05644356605338033},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.44961071176550077,"before":0.022053450932134528,"fitted":0.5303989506237522,"error":0.13251078505070202},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.68341989288,"before":0.04666891372222222,"fitted":0.8122848217413793,"error":0.1076906543875697},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":1.0337281629200001,"before":0.11218452385000006,"fitted":1.172746462813637,"error":0.2054667671325922},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.025427966999999996,"before":0.0037341858333333347,"fitted":0.02278636238461539,"error":0.015028635174329494},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.049685667276203965,"before":0.004461702530911714,"fitted":0.035597285909501446,"error":0.05407445038546691},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.11623464919999997,"before":0.005899222979999999,"fitted":0.07369741640000003,"error":0.07819281650467248},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.3711329884999999,"before":0.018443796050000023,"fitted":0.1943221036800002,"error":0.4068311248500424},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.06910771137500002,"before":0.00467119532142857,"fitted":0.07567620586363634,"error":0.0325269818807519},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.09896721571648164,"before":0.005964260107746481,"fitted":0.10650971778242456,"error":0.06364547429635624},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.21729116115000005,"before":0.009393492666666666,"fitted":0.2268710677222222,"error":0.10941425692866871},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.28341960674999994,"before":0.026607614999999994,"fitted":0.34474557362499963,"error":0.3680476615734504},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.05953581488888889,"before":0.010308724234899331,"fitted":0.06370638904117648,"error":0.006212359152776832},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.08428039532209532,"before":0.010485130907253115,"fitted":0.08127907611303889,"error":0.01721258396461367},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.18924376913846153,"before":0.01458107158041958,"fitted":0.1606090748625,"error":0.03941053444320075},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.27758094450000004,"before":0.026224230250000095,"fitted":0.28507583196249997,"error":0.25001616727269543},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.014868479250000004,"before":0.0042079564999999985,"fitted":0.022478847000000003,"error":0.029055982437088002},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.02372611743739837,"before":0.005526207590921905,"fitted":0.031141909383958326,"error":0.09112935840807444},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.04947967949999999,"before":0.007822267300000001,"fitted":0.057671678999999997,"error":0.11197417709511334},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.135226981475,"before":0.03155754954999998,"fitted":0.15798545033333333,"error":0.431519270197645},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.21443379100000004,"before":0.01964394714285714,"fitted":0.25784983080952384,"error":0.041167423297998086},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.2773181230477046,"before":0.030086278840085,"fitted":0.32677798237081224,"error":0.10703737617058337},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.559939583,"before":0.0642327697714286,"fitted":0.7058818542186047,"error":0.08372265717397502},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.9310655819666664,"before":0.13611215469333335,"fitted":1.0580458058488889,"error":0.1702677205112279},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.2689496445424733,"before":0.432388748,"fitted":1.1442290558000001,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 23 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 101 ms and simulated 221 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2026-12-31","kafkasim":"0.0.0-dev","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.009983361064891838},"kafka":"4.3.1","base":"container","seed":5441,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"99f03933d020ed4a766732fca203e9054adc89058cfea75223e00a827ce10980"}]}}
