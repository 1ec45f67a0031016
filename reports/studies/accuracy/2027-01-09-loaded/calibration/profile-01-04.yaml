# Hardware profile calibrated by kafkasim 0.2.0-dev on 2027-01-09, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 14 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 44.3 ms and simulated 86.4 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.042088 ms     # fitted, within a factor of 1.47
rtt_same_rack_p99: 0.078539 ms # fitted, within a factor of 1.60, not determined by the data
rtt_cross_rack: 0.042088 ms    # fitted, within a factor of 1.47
rtt_cross_rack_p99: 0.078539 ms # fitted, within a factor of 1.60, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 15.121483 ms       # fitted, within a factor of 1.51
cpu_per_request: 0.60668 ms    # fitted, within a factor of 1.09
cpu_idle: 0.04990866593443907  # measured 3 times, within a factor of 1.08
cpu_other: 0.008982933659160978 # measured once, within a factor of 1.80
wakeup: 0.056393 ms            # fitted, within a factor of 1.97
wakeup_p99: 0.687933 ms        # fitted, within a factor of 1.50
client_delay: 0.010323 ms      # fitted, within a factor of 1.42
client_delay_p99: 0.091719 ms  # fitted, within a factor of 1.70, not determined by the data
client_cpu: 1.442487 ms        # measured 8 times, within a factor of 1.34
java_client_cpu: 1.414426 ms   # measured 4 times, within a factor of 1.04
replica_delay: 1.035582 ms     # fitted, within a factor of 1.67
replica_delay_p99: 6.847797 ms # fitted, within a factor of 1.61, not determined by the data
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 482.262025 ms        # measured 65 times, within a factor of 1.07
gc_every_p99: 896.687023 ms    # measured 65 times, within a factor of 1.19
gc_pause: 18.415422 ms         # measured 65 times, within a factor of 1.12
gc_pause_p99: 53.125726 ms     # measured 65 times, within a factor of 1.19
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 1.8497211569999998 s # measured 3 times, within a factor of 1.14
clean_load_p99: 2.435759726 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"format": 2,
  "parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":606679.9248686122,"deviation":0.04594721082097202,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":15121482.757492468,"deviation":0.21168095807415038,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":56393.41937995437,"deviation":0.34537007079831644,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.0752245607735647,"deviation":0.20843851058467347,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":10322.547614802623,"deviation":0.17844855024176143,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.9389651434692194,"deviation":0.2719420426061485,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":1035582.3599564318,"deviation":0.2627895844095416,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":0.8119866462823261,"deviation":0.24452382017121588,"source":"fitted","identified":false},
   {"name":"rtt","before":79999.99999999996,"after":42088.3064040139,"deviation":0.19512249088723302,"source":"fitted","identified":true},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.26816104530342694,"deviation":0.2409614567558337,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.04990866593443907,"deviation":0.03854723530371276,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1442486.9999999995,"deviation":0.14896802321283173,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1414426.0000000002,"deviation":0.022450102442155943,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.008982933659160978,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":1849721157.0000029,"deviation":0.06830471995464885,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.11830724528482509,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":482262024.99999934,"deviation":0.03306845766513939,"source":"read","readings":65,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.2666064289639991,"deviation":0.08838834764831843,"source":"read","readings":65,"identified":true},
   {"name":"gc_pause","before":0,"after":18415421.999999974,"deviation":0.05648829754533514,"source":"read","readings":65,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.4554232146965193,"deviation":0.08838834764831843,"source":"read","readings":65,"identified":true}
  ],
  "covariance": [
   [0.0021111461822268486,-0.0033482273713390655,-0.007608703857008937,0.0001001478411609793,0.0023251914164291727,0.0008474114330765388,0.005324843421405306,-0.006829863908251934,0.0011481915616042737,-0.0012591379340399003,0,0,0,0,0,0,0,0,0,0],
   [-0.0033482273713390655,0.04480882801119021,0.011703177823565142,-0.0034090275177282112,0.010318101456506973,-0.0036005170622453835,-0.018126281207830924,0.01805720513110307,0.008931298604577536,-0.005177353126404108,0,0,0,0,0,0,0,0,0,0],
   [-0.007608703857008937,0.011703177823565142,0.1192804858032341,-0.011369923031113222,-0.010517582640388627,-0.020049803655994083,-0.015760320450125223,0.007177699475729871,-0.012657420520740361,-0.013081422793005752,0,0,0,0,0,0,0,0,0,0],
   [0.0001001478411609793,-0.0034090275177282112,-0.011369923031113222,0.04344661269475704,-0.005119326839015007,-0.01075945470378691,-0.017936977485092674,0.00186012130951042,-0.010642101108249515,0.02347445420663044,0,0,0,0,0,0,0,0,0,0],
   [0.0023251914164291727,0.010318101456506973,-0.010517582640388627,-0.005119326839015007,0.03184388508338645,0.00695799102121247,0.009305859554586427,-0.01152406424457766,0.003875390460045451,-0.007231821479613341,0,0,0,0,0,0,0,0,0,0],
   [0.0008474114330765388,-0.0036005170622453835,-0.020049803655994083,-0.01075945470378691,0.00695799102121247,0.0739524745368043,0.017477729515686095,-0.005087670117616964,-0.002195079842251305,0.006314997730532416,0,0,0,0,0,0,0,0,0,0],
   [0.005324843421405306,-0.018126281207830924,-0.015760320450125223,-0.017936977485092674,0.009305859554586427,0.017477729515686095,0.06905836567413959,-0.049391709713191706,0.009403652679375665,-0.028614055582842118,0,0,0,0,0,0,0,0,0,0],
   [-0.006829863908251934,0.01805720513110307,0.007177699475729871,0.00186012130951042,-0.01152406424457766,-0.005087670117616964,-0.049391709713191706,0.05979189863112513,-0.003298122828359664,0.019230565567852,0,0,0,0,0,0,0,0,0,0],
   [0.0011481915616042737,0.008931298604577536,-0.012657420520740361,-0.010642101108249515,0.003875390460045451,-0.002195079842251305,0.009403652679375665,-0.003298122828359664,0.03807278645003833,-0.005212731404627058,0,0,0,0,0,0,0,0,0,0],
   [-0.0012591379340399003,-0.005177353126404108,-0.013081422793005752,0.02347445420663044,-0.007231821479613341,0.006314997730532416,-0.028614055582842118,0.019230565567852,-0.005212731404627058,0.05806242364189351,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0014858893495597995,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.022191471939938773,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0005040070996632963,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.004665534768083004,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0010935228923511162,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007812499999999998,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0031909277595703156,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007812499999999998]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.002157226333333334,"before":0.0014852089999999997,"fitted":0.0021550079375,"error":0.008257477683001837},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0029762992513513507,"before":0.0017087626104761897,"fitted":0.0026634924352768605,"error":0.027800505413445673},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.004980735000000002,"before":0.0023265270000000005,"fitted":0.003872903766666668,"error":0.038809682530521694},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.014591590100000003,"before":0.004653055,"fitted":0.00955940791,"error":0.18240333379530682},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.0062832635000000005,"before":0.0027823536428571416,"fitted":0.0066945018,"error":0.023512858120215804},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.009301554033994337,"before":0.003034114722540592,"fitted":0.0083623498556701,"error":0.04948683616477231},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.015822027950000005,"before":0.0038883321500000003,"fitted":0.012943359000000003,"error":0.12403569702666156},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.04803395536999999,"before":0.006398442990000002,"fitted":0.03380346790000002,"error":0.6543166321265828},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.002407081833333334,"before":0.0016619512499999997,"fitted":0.0029011056388888886,"error":0.022281948937856053},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0032566170328151983,"before":0.002143257207364342,"fitted":0.0040150727399297665,"error":0.043140976967716876},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.006063718299999999,"before":0.0031350776999999994,"fitted":0.007134412350000002,"error":0.04917023623107317},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.015080161070000006,"before":0.00858128296,"fitted":0.019876740825000006,"error":0.10850541565113962},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.0082602665,"before":0.003126612666666666,"fitted":0.009752575374999996,"error":0.02295260192016492},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.014267801958532701,"before":0.003758108888888888,"fitted":0.014219307399399396,"error":0.05348528113157266},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.027043429750000007,"before":0.005170134480000002,"fitted":0.028734258750000012,"error":0.08936050206701035},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.11238899638999997,"before":0.016026173359999993,"fitted":0.06563998299333336,"error":0.3479038828557693},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.009104041833333335,"before":0.007771973454545454,"fitted":0.008815177125000004,"error":0.010407236346696335},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.009233155212916027,"before":0.007700953901562385,"fitted":0.008901659171139912,"error":0.012405247149475454},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.013952204012499995,"before":0.011996616753846154,"fitted":0.013091944141111114,"error":0.013277399023929362},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.024158535050000006,"before":0.013107995770000005,"fitted":0.02314351396999999,"error":0.016939110342833862},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.015386916000000002,"before":0.00907054567777778,"fitted":0.013792114549019612,"error":0.016241449779223104},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.018358015877541996,"before":0.009051768582758116,"fitted":0.014578923932629832,"error":0.019218868677072},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.032861934499999995,"before":0.0132498336894309,"fitted":0.02027829433333334,"error":0.06697478240114968},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.06001524648000001,"before":0.017813994699999978,"fitted":0.041416566483333354,"error":0.27618356357691576},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.002510847499999999,"before":0.0017914144999999998,"fitted":0.0026060798750000003,"error":0.015108595926688426},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.003367555848387098,"before":0.0022080393815862446,"fitted":0.003748121431127758,"error":0.0376104912634359},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.006258686999999999,"before":0.003197746849999999,"fitted":0.006043237550000005,"error":0.04836499742535313},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.015856434299999993,"before":0.007437843509999999,"fitted":0.017857576474999994,"error":0.1548239814807944},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.007962623000000002,"before":0.003003732666666668,"fitted":0.008345599625000002,"error":0.011927477425293879},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.009363913375796175,"before":0.0035686268218714763,"fitted":0.01081193653360825,"error":0.040958876135591876},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.015722085600000008,"before":0.0050757624,"fitted":0.019056931785714284,"error":0.06289787504040631},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.029940776100000007,"before":0.013246791420000001,"fitted":0.04413849525,"error":0.33168309974823473},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.013262847249999998,"before":0.007566811673267329,"fitted":0.009397171768421054,"error":0.0031993098809934353},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.015019212341384869,"before":0.007750977156846922,"fitted":0.01418931386717504,"error":0.010721343975517808},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.024108509,"before":0.00960856041,"fitted":0.024282398200000027,"error":0.017955396525369406},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.04432330735999998,"before":0.01689937423999999,"fitted":0.08642363324000009,"error":0.10077056502045954},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.14286847949999998,"before":0.009105839608695654,"fitted":0.1439669875952381,"error":0.007221245101421212},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.14809536333320172,"before":0.009505738519930447,"fitted":0.14699430522396123,"error":0.021004576485184303},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.28464906193750006,"before":0.011530451503703699,"fitted":0.24418851495263155,"error":0.03137866149600486},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.38308151262500006,"before":0.026525039899999985,"fitted":0.3584727440937501,"error":0.13635050236517726},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.006354260500000001,"before":0.002864363653846154,"fitted":0.006797408642857145,"error":0.011908142938133498},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.00887824477869986,"before":0.0031279242200762986,"fitted":0.008270635696114957,"error":0.020730680202350905},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.015325592899999999,"before":0.00391764822857143,"fitted":0.0125234613,"error":0.05337209806812229},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.045713980669999994,"before":0.007291862980000004,"fitted":0.032034979025,"error":0.2392128535064221},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.008142846999999998,"before":0.0031334394999999998,"fitted":0.009370736805555557,"error":0.01020922233408298},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.012773923902985072,"before":0.0038022849688907653,"fitted":0.01280413323634642,"error":0.04412570685342806},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.023704370500000002,"before":0.005192416360000003,"fitted":0.02415574981250001,"error":0.05478797250790664},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.08413249442000002,"before":0.01651376032,"fitted":0.05459050446749999,"error":0.29402062500941273},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.015236338833333335,"before":0.009312333582278481,"fitted":0.013797469025568186,"error":0.007255771424532896},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.017484287198653574,"before":0.00931501846605629,"fitted":0.014443568975818659,"error":0.0170053570207611},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.02950103025,"before":0.013423746446025106,"fitted":0.019608637402439025,"error":0.04621350090689953},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.0556856106725,"before":0.01861156764999987,"fitted":0.03981552221833336,"error":0.2943432946152232},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.007864318999999998,"before":0.00324633571875,"fitted":0.008145826727272728,"error":0.011532601783228555},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.009351040208333333,"before":0.0038984194752585957,"fitted":0.010484182746064625,"error":0.01941499860480639},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.015804006100000007,"before":0.00514812565,"fitted":0.017620445000000002,"error":0.05284868759107666},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.028820110599999994,"before":0.015572336410000002,"fitted":0.04100718506000001,"error":0.24218158509218232},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.05654664491666666,"before":0.009784877377245508,"fitted":0.06179140812068964,"error":0.00881269574610955},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.09706448709946183,"before":0.011213373813212607,"fitted":0.09453784470590151,"error":0.024600160473812704},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.23653253105000008,"before":0.016519440933333338,"fitted":0.20780264071458338,"error":0.03240976067354292},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.36309740174999994,"before":0.03278110699999999,"fitted":0.3211347883500002,"error":0.1191908375345915},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.996254050789917,"before":0.353066831152381,"fitted":0.8776759966642858,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 14 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 44.3 ms and simulated 86.4 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-09","kafkasim":"0.2.0-dev","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.00830564784053156},"kafka":"4.3.1","base":"container","seed":8225,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"d1b1e7e1347e20b32bce114f15a8dccdcda1b22571c23700b5d554bbee779524","revision":2,"repetitions":1,"sha256":"83a05d375bb1244d2c9bc88f806256748472efe3fe6eb2f1d1182364462de0c8"}]}}
