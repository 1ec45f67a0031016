# Hardware profile calibrated by kafkasim 0.2.0-dev on 2027-01-09, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.60GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v892, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the measurement of calibration was disturbed, other processes used 0.13 cores; stop other work on this machine and calibrate again.
# Warning: the fit is poor: 15 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=light-leader}, measured 23.4 ms and simulated 46.9 ms.
# Warning: the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.041391 ms     # fitted, within a factor of 1.65, not determined by the data
rtt_same_rack_p99: 0.071855 ms # fitted, within a factor of 1.50
rtt_cross_rack: 0.041391 ms    # fitted, within a factor of 1.65, not determined by the data
rtt_cross_rack_p99: 0.071855 ms # fitted, within a factor of 1.50
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 7.783195 ms        # fitted, within a factor of 1.54
cpu_per_request: 0.94712 ms    # fitted, within a factor of 1.09
cpu_idle: 0.06634741864423932  # measured 3 times, within a factor of 1.12
cpu_other: 0.00010000000000000009 # measured once, within a factor of 1.80
wakeup: 0.053173 ms            # fitted, within a factor of 1.70
wakeup_p99: 7.008646 ms        # fitted, within a factor of 1.12
client_delay: 0.015891 ms      # fitted, within a factor of 1.63
client_delay_p99: 0.102938 ms  # fitted, within a factor of 1.55
client_cpu: 1.275333 ms        # measured 8 times, within a factor of 1.33
java_client_cpu: 1.834792 ms   # measured 4 times, within a factor of 1.04
replica_delay: 0.251789 ms     # fitted, within a factor of 1.98
replica_delay_p99: 0.884834 ms # fitted, within a factor of 1.76, not determined by the data
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 539.444134 ms        # measured 67 times, within a factor of 1.05
gc_every_p99: 849.391896 ms    # measured 67 times, within a factor of 1.19
gc_pause: 25.886335 ms         # measured 67 times, within a factor of 1.13
gc_pause_p99: 83.160497 ms     # measured 67 times, within a factor of 1.19
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.053867108 s      # measured 3 times, within a factor of 1.14
clean_load_p99: 4.006464509 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"format": 2,
  "parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":947119.9479461083,"deviation":0.04273782530937497,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":7783194.806055006,"deviation":0.22083024559958006,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":53173.491461321384,"deviation":0.2704249067464747,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":2.098288557526122,"deviation":0.05992007811976289,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":15890.764742405507,"deviation":0.2508109642592289,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.8031341891434641,"deviation":0.22431266773301017,"source":"fitted","identified":true},
   {"name":"replica_delay","before":200000.00000000003,"after":251788.76659594086,"deviation":0.34882821009491255,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":0.5402495451698047,"deviation":0.28881292429103494,"source":"fitted","identified":false},
   {"name":"rtt","before":79999.99999999996,"after":41391.3254466907,"deviation":0.2548169978716759,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.23710472751376638,"deviation":0.20738185608666504,"source":"fitted","identified":true},
   {"name":"cpu_idle","before":0.05,"after":0.06634741864423932,"deviation":0.05795217868004037,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1275332.9999999995,"deviation":0.14698733963136418,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1834792.0000000016,"deviation":0.01921677272137241,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.00010000000000000009,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3053867107.999999,"deviation":0.06738067159445828,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.11670674670001356,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":539444133.999999,"deviation":0.02384108673135089,"source":"read","readings":67,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.19514770518515598,"deviation":0.08703882797784893,"source":"read","readings":67,"identified":true},
   {"name":"gc_pause","before":0,"after":25886335.00000003,"deviation":0.06128865486369846,"source":"read","readings":67,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.501669259843324,"deviation":0.08703882797784893,"source":"read","readings":67,"identified":true}
  ],
  "covariance": [
   [0.001826521712174652,0.003207495245610815,0.000006459967844010123,-0.00111860454136213,-0.0018846621971777419,-0.0033511906854265137,0.003956144963081956,-0.0004257149345475874,-0.0019384745310863567,-0.0026694448835872437,0,0,0,0,0,0,0,0,0,0],
   [0.003207495245610815,0.04876599737157085,-0.002099979774827211,-0.007161823144584933,0.005955927763465969,0.0009704729987126473,0.017025078424937758,0.01970855219155402,0.019367069923805977,-0.01280110206444101,0,0,0,0,0,0,0,0,0,0],
   [0.000006459967844010123,-0.002099979774827211,0.07312963018883953,-0.00979972818271857,0.015512128646773832,-0.009827168998114873,-0.030531939457298984,-0.0070275092040146024,0.024928075370304177,0.011642716986292653,0,0,0,0,0,0,0,0,0,0],
   [-0.00111860454136213,-0.007161823144584933,-0.00979972818271857,0.003590415761878487,0.0004431914182467262,0.0010456727099708448,0.0010276761114793751,-0.003653770900582378,-0.006707209030441931,0.0017624808847517698,0,0,0,0,0,0,0,0,0,0],
   [-0.0018846621971777419,0.005955927763465969,0.015512128646773832,0.0004431914182467262,0.0629061397926442,0.02668644950530171,0.014158108429967769,0.012035356123718878,0.005918940158858332,-0.012738307789532369,0,0,0,0,0,0,0,0,0,0],
   [-0.0033511906854265137,0.0009704729987126473,-0.009827168998114873,0.0010456727099708448,0.02668644950530171,0.05031617290549982,0.012533682791877679,0.018476855133449155,0.014904889869156546,-0.008772204152910273,0,0,0,0,0,0,0,0,0,0],
   [0.003956144963081956,0.017025078424937758,-0.030531939457298984,0.0010276761114793751,0.014158108429967769,0.012533682791877679,0.12168112015802045,-0.017459842720496714,-0.018548713287289208,-0.035577673091700485,0,0,0,0,0,0,0,0,0,0],
   [-0.0004257149345475874,0.01970855219155402,-0.0070275092040146024,-0.003653770900582378,0.012035356123718878,0.018476855133449155,-0.017459842720496714,0.08341290523753907,0.019945463073563045,-0.017348464555253275,0,0,0,0,0,0,0,0,0,0],
   [-0.0019384745310863567,0.019367069923805977,0.024928075370304177,-0.006707209030441931,0.005918940158858332,0.014904889869156546,-0.018548713287289208,0.019945463073563045,0.06493170240433369,0.006361115813285686,0,0,0,0,0,0,0,0,0,0],
   [-0.0026694448835872437,-0.01280110206444101,0.011642716986292653,0.0017624808847517698,-0.012738307789532369,-0.008772204152910273,-0.035577673091700485,-0.017348464555253275,0.006361115813285686,0.043007234233950246,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0033584550137633258,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.021605278011906003,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00036928435382488275,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.004540154904520237,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0005683974165317955,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007575757575757577,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0037562992150015485,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007575757575757577]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.002514943000000001,"before":0.0014153950000000005,"fitted":0.003552255374999999,"error":0.012872714718822731},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.004063467935135135,"before":0.0017307652014285722,"fitted":0.005736699232856618,"error":0.08996139324703603},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.008077310999999998,"before":0.002129919000000001,"fitted":0.00983531505,"error":0.09683014838995493},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.0234160125,"before":0.005046271000000001,"fitted":0.04688838583000001,"error":0.7283683233895342},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.009453567500000001,"before":0.0026959871,"fitted":0.009601023000000004,"error":0.023923346466864403},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.013512144563739375,"before":0.002997353948901622,"fitted":0.015313014945017179,"error":0.026533384216199017},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.0246218745,"before":0.003712204649999999,"fitted":0.031260671000000004,"error":0.10840629337367172},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.06801850321,"before":0.006996950980000002,"fitted":0.09539420070000003,"error":0.49123246445876045},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0037314555000000004,"before":0.0015346339999999996,"fitted":0.004756572772727272,"error":0.02356321057074705},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.005187517568221071,"before":0.002001606275747508,"fitted":0.008048886532947741,"error":0.08752252299644203},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.009702604700000002,"before":0.0027683489333333333,"fitted":0.015171036883333332,"error":0.07877729635280827},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.03016032235,"before":0.007747665040000004,"fitted":0.058169097445,"error":0.2633708340391675},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.020938751500000005,"before":0.0029445115624999996,"fitted":0.023199743,"error":0.01630340144836287},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.0323124736060606,"before":0.0037637426832760608,"fitted":0.03622337594809094,"error":0.09324442794887355},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.07527464945,"before":0.004713676100000001,"fitted":0.08406958010000003,"error":0.09005110970993398},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.14194048951000002,"before":0.023467130799999996,"fitted":0.17028524635333336,"error":0.4973932823573367},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.010139647562500001,"before":0.007691342326923079,"fitted":0.010778222890804599,"error":0.00988249470997871},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.010470792312982147,"before":0.007682559543387372,"fitted":0.011936783283882426,"error":0.0184425907825937},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0160006141,"before":0.011923398845801528,"fitted":0.017204837875000004,"error":0.03779488163620203},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.03346464705000001,"before":0.013164018978,"fitted":0.049722818204999936,"error":0.14454377359313544},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.025053476285714284,"before":0.008950837736842106,"fitted":0.017663221558139534,"error":0.00722252786224778},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.0320901488393015,"before":0.008999951786495815,"fitted":0.02494304852815884,"error":0.013529604846987257},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.0627572728,"before":0.01313121122786885,"fitted":0.05032540552380953,"error":0.041234286196311934},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.10662969268000005,"before":0.021549546699999984,"fitted":0.11381768174000008,"error":0.2354115332675515},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0030801910000000004,"before":0.0016650234999999996,"fitted":0.003744563100000001,"error":0.011741111808020952},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.004793511422580646,"before":0.002180072377703827,"fitted":0.0057150249987515615,"error":0.1344006904321983},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.009994239,"before":0.002868633425,"fitted":0.010427869633333333,"error":0.09259870683858776},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.021292645499999995,"before":0.01028816799,"fitted":0.03132424094999999,"error":0.7302988548598119},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.010518526999999996,"before":0.002938693090909092,"fitted":0.0103289415,"error":0.013961470127374033},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.01622541416878981,"before":0.0038997780450958294,"fitted":0.015931493336494844,"error":0.08761382905202565},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.0355467262,"before":0.0048310945999999995,"fitted":0.03209625525,"error":0.08307429551530979},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.07808221098000002,"before":0.027476623099999993,"fitted":0.08303411125000001,"error":0.49431317134960406},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.015499263000000003,"before":0.007341221088709674,"fitted":0.010129056800000003,"error":0.002109879573895892},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.02237382144444444,"before":0.007503232293112726,"fitted":0.01873191489159689,"error":0.02601234254162748},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.043535564650000004,"before":0.008982732668750002,"fitted":0.03584938305454547,"error":0.023264424578568185},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.11800674287999996,"before":0.016372858219999998,"fitted":0.14820573116000016,"error":0.25652338534777136},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.25047859125,"before":0.00880707386470588,"fitted":0.26997605565384614,"error":0.0026509004725400855},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.29068384814093967,"before":0.009505053608614231,"fitted":0.2842140419924774,"error":0.043486851491064425},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.5454692351,"before":0.010999998453333335,"fitted":0.45319857998076923,"error":0.030172707262919932},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.7563798111700002,"before":0.03640393653999997,"fitted":0.6852077151075002,"error":0.3434275533934044},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.009246037166666662,"before":0.0027462312333333327,"fitted":0.009530025833333337,"error":0.010505379755355164},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.013116158142461963,"before":0.0031737514873629007,"fitted":0.014899716250310445,"error":0.06424386045822496},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.02463170475,"before":0.0037371901999999992,"fitted":0.029140581750000012,"error":0.08213078181473435},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.06576799666999998,"before":0.012027822020000009,"fitted":0.08326479809000002,"error":0.6420962857683433},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.018415615000000003,"before":0.002963076037037037,"fitted":0.01959760453571429,"error":0.015460880750649657},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.025872894762023212,"before":0.00381981675464527,"fitted":0.02930245045343575,"error":0.10125051421437754},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.05300551640000003,"before":0.004909581971428573,"fitted":0.06552813474000002,"error":0.0914422583904022},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.12895911842000005,"before":0.024704449600000004,"fitted":0.14753149707799992,"error":0.5408286083045901},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.02180008164285714,"before":0.009181840698113206,"fitted":0.017270224931818182,"error":0.006828014831011394},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.02738993222955524,"before":0.00926123359480386,"fitted":0.023267412794444674,"error":0.011144291817839144},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.05022547949,"before":0.013309240423684207,"fitted":0.04358799305,"error":0.04089969349399377},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.09206366188499991,"before":0.02272427957499993,"fitted":0.11113444989,"error":0.24498847312182193},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.010825727624999996,"before":0.0031629652291666676,"fitted":0.009931980699999995,"error":0.01035208799990987},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.01637137007532052,"before":0.004195191294660332,"fitted":0.015156396475352116,"error":0.09550578338792383},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.036870553300000004,"before":0.005173520299999999,"fitted":0.029707468499999997,"error":0.0750509330952188},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.07333740467999998,"before":0.030620385049999997,"fitted":0.07572291498000004,"error":0.5441069046661938},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.12606504870000002,"before":0.009297556068965518,"fitted":0.13095731143750003,"error":0.004250724584091532},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.18442357730516246,"before":0.010809717165794765,"fitted":0.17729920877610292,"error":0.0385470982801958},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.43945820150000003,"before":0.014993179888888885,"fitted":0.3851131286875001,"error":0.034025467141601054},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.7166125663325,"before":0.037521544266666644,"fitted":0.6132680617790002,"error":0.2723611919099681},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.1062974183938856,"before":0.4077723366380952,"fitted":1.1697745623714286,"error":0.02}
  ],
  "warnings": [
   "the measurement of calibration was disturbed, other processes used 0.13 cores; stop other work on this machine and calibrate again",
   "the fit is poor: 15 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=light-leader}, measured 23.4 ms and simulated 46.9 ms",
   "the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-09","kafkasim":"0.2.0-dev","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.60GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v892","system":"linux/amd64","busy":0.05166666666666664},"kafka":"4.3.1","base":"container","seed":8225,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"d1b1e7e1347e20b32bce114f15a8dccdcda1b22571c23700b5d554bbee779524","revision":2,"repetitions":1,"sha256":"86d1ecf4177f59d563ba1cd89819a45fdcffe20c7311de8386804c380dd8311a","warnings":["repetition 1 was disturbed: other processes used 0.13 cores"]}]}}
