# Hardware profile calibrated by kafkasim 0.0.0-dev.g86089f8.dirty on 2027-01-04, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 6.18.44-fc-v5939, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 6 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=light-leader}, measured 4.3 ms and simulated 2.21 ms.
# Warning: the measurements do not determine wakeup_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.058077 ms     # fitted, within a factor of 1.77, not determined by the data
rtt_same_rack_p99: 0.098987 ms # fitted, within a factor of 1.88, not determined by the data
rtt_cross_rack: 0.058077 ms    # fitted, within a factor of 1.77, not determined by the data
rtt_cross_rack_p99: 0.098987 ms # fitted, within a factor of 1.88, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 8.941433 ms        # fitted, within a factor of 1.64
cpu_per_request: 0.29796 ms    # fitted, within a factor of 1.16
cpu_idle: 0.024389215104581724 # measured 3 times, within a factor of 1.09
cpu_other: 0.006952559461596341 # measured once, within a factor of 1.80
wakeup: 0.009404 ms            # fitted, within a factor of 2.06
wakeup_p99: 0.061407 ms        # fitted, within a factor of 1.74, not determined by the data
client_delay: 0.014828 ms      # fitted, within a factor of 1.79
client_delay_p99: 0.094856 ms  # fitted, within a factor of 1.68, not determined by the data
client_cpu: 0.686892 ms        # measured 8 times, within a factor of 1.36
java_client_cpu: 0.900936 ms   # measured 4 times, within a factor of 1.06
replica_delay: 0.278913 ms     # fitted, within a factor of 1.46
replica_delay_p99: 4.341163 ms # fitted, within a factor of 1.30
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 630.191978 ms        # measured 28 times, within a factor of 1.21
gc_every_p99: 2.13436971 s     # measured 28 times, within a factor of 1.31
gc_pause: 12.256769 ms         # measured 28 times, within a factor of 1.18
gc_pause_p99: 34.122791 ms     # measured 28 times, within a factor of 1.31
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 1.4991703140000001 s # measured 3 times, within a factor of 1.09
clean_load_p99: 1.793763956 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":297959.64269056317,"deviation":0.0747941572510235,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":8941433.375011686,"deviation":0.2510302668150151,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":9404.48195423065,"deviation":0.3692797448925468,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":0.8065783751350021,"deviation":0.28118432676272104,"source":"fitted","identified":false},
   {"name":"client_delay","before":50000.00000000001,"after":14827.714648274385,"deviation":0.2979977948331696,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.7977515347775581,"deviation":0.2645710645723163,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":278913.11862699024,"deviation":0.19164508359355134,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.1799600863756217,"deviation":0.1329352929156414,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":58076.68696633879,"deviation":0.29100812988750624,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.22921019347493002,"deviation":0.3227447420618275,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.024389215104581724,"deviation":0.04451002633599746,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":686891.9999999994,"deviation":0.1573419458763775,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":900935.9999999999,"deviation":0.027362329388823717,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.006952559461596341,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":1499170314,"deviation":0.04452435974404029,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.07711845324907644,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":630191977.9999995,"deviation":0.09909946912583648,"source":"read","readings":28,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.5243851007587926,"deviation":0.13608276348795434,"source":"read","readings":28,"identified":true},
   {"name":"gc_pause","before":0,"after":12256769.000000004,"deviation":0.08317607534850865,"source":"read","readings":28,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.44012642065553725,"deviation":0.13608276348795434,"source":"read","readings":28,"identified":true}
  ],
  "covariance": [
   [0.005594165958890831,-0.008627383192710785,-0.005234497169525431,0.0007685425726050967,-0.004988103734093057,0.0007212373997420516,0.002244200042460629,-0.004504314641872661,-0.00851848119900634,0.0029879780604983174,0,0,0,0,0,0,0,0,0,0],
   [-0.008627383192710785,0.06301619485721768,-0.002205236267554829,-0.005101953359669098,-0.0121277080451717,-0.007028862969613737,-0.014163278913329764,0.009216585854847586,0.01474747672228982,-0.0034027297268818457,0,0,0,0,0,0,0,0,0,0],
   [-0.005234497169525431,-0.002205236267554829,0.13636752998790444,0.015790597306051053,-0.002337721446415683,0.0014533132766624234,0.004999270524389552,-0.010518767624401074,-0.040679104826319055,-0.0042506867724249305,0,0,0,0,0,0,0,0,0,0],
   [0.0007685425726050967,-0.005101953359669098,0.015790597306051053,0.07906462561700468,-0.02104316541336305,0.024740880034372043,0.012284308333503148,-0.012428952689390215,0.0006083113969551026,0.004972174249593027,0,0,0,0,0,0,0,0,0,0],
   [-0.004988103734093057,-0.0121277080451717,-0.002337721446415683,-0.02104316541336305,0.08880268572543187,-0.031353118017144035,0.00042341680393026895,0.006366924417141259,0.025978751394227485,-0.042906162709909844,0,0,0,0,0,0,0,0,0,0],
   [0.0007212373997420516,-0.007028862969613737,0.0014533132766624234,0.024740880034372043,-0.031353118017144035,0.06999784820892874,0.011202071840916164,-0.0058410894644809995,-0.0026129183351103775,0.011740746671302536,0,0,0,0,0,0,0,0,0,0],
   [0.002244200042460629,-0.014163278913329764,0.004999270524389552,0.012284308333503148,0.00042341680393026895,0.011202071840916164,0.03672783806557928,-0.019765566222249658,-0.012591888764788128,-0.005551716055176897,0,0,0,0,0,0,0,0,0,0],
   [-0.004504314641872661,0.009216585854847586,-0.010518767624401074,-0.012428952689390215,0.006366924417141259,-0.0058410894644809995,-0.019765566222249658,0.01767179210256738,0.017309589340171228,0.0036307349653398662,0,0,0,0,0,0,0,0,0,0],
   [-0.00851848119900634,0.01474747672228982,-0.040679104826319055,0.0006083113969551026,0.025978751394227485,-0.0026129183351103775,-0.012591888764788128,0.017309589340171228,0.08468573166062371,-0.01701897484242767,0,0,0,0,0,0,0,0,0,0],
   [0.0029879780604983174,-0.0034027297268818457,-0.0042506867724249305,0.004972174249593027,-0.042906162709909844,0.011740746671302536,-0.005551716055176897,0.0036307349653398662,-0.01701897484242767,0.10416416852855558,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0019811424444311876,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.02475648793216491,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0007486970695824861,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0019824186106167153,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.009820704781022618,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.018518518518518517,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.006918259510380789,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.018518518518518517]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0008263675000000002,"before":0.0009941897777777779,"fitted":0.0008380375377358493,"error":0.005394450406118498},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.00102835324057971,"before":0.0010585695326409499,"fitted":0.0009502095700534756,"error":0.029455801497498588},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0015598924999999997,"before":0.0013228431999999998,"fitted":0.0012436473750000003,"error":0.025806700972277257},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.004301618650000002,"before":0.00216907698,"fitted":0.002207538724999999,"error":0.12345758417153319},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.0027033590000000002,"before":0.002094225999999999,"fitted":0.0023873824285714287,"error":0.011994766828296454},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.002985742792168674,"before":0.0022116328603988596,"fitted":0.0028707766117059244,"error":0.015137808879605138},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.004436786399999998,"before":0.0027705342000000003,"fitted":0.004298505879999999,"error":0.019848401678975006},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.007449476440000003,"before":0.0038251715400000005,"fitted":0.01094385566,"error":0.032844244064883545},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0006522874999999998,"before":0.0010188795000000003,"fitted":0.0008698478846153842,"error":0.010439215832254852},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0008443668120805366,"before":0.0011093103086386735,"fitted":0.0011222698139438086,"error":0.011939411043994937},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0013492220000000002,"before":0.0014230318999999996,"fitted":0.0016213324999999998,"error":0.02677241488995544},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.003719495640000001,"before":0.002413444510000001,"fitted":0.003911474725000001,"error":0.06866054027020614},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.0024917331666666665,"before":0.002130160911764707,"fitted":0.0026746875,"error":0.009989929235534673},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.002970450738095237,"before":0.0022690345550847465,"fitted":0.003314556420004152,"error":0.023362469494408827},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.004541644600000001,"before":0.002890864888888888,"fitted":0.005325619150000001,"error":0.0323663519698649},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.009572188040000002,"before":0.0042860538,"fitted":0.012380077270000017,"error":0.10486367972566618},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.006805731166666665,"before":0.0071602507837837835,"fitted":0.007143765312499998,"error":0.016667067841062595},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.006690128118936878,"before":0.0070478845349009195,"fitted":0.006990567118004665,"error":0.008267838416362578},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.01112548020454546,"before":0.011410614435135141,"fitted":0.011308552726903552,"error":0.00826390628157933},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.012393266987500002,"before":0.012149614785263163,"fitted":0.012160046514482757,"error":0.004097430194798584},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.008657305400000002,"before":0.008263972178571426,"fitted":0.008997928364999998,"error":0.0054717617340866226},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.008507434940429257,"before":0.008127694676722532,"fitted":0.008904401208322973,"error":0.007320845235036004},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.012705557199999998,"before":0.012471232714285718,"fitted":0.01314128510490196,"error":0.008195744774791264},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.015455681890000008,"before":0.013509237884615383,"fitted":0.017900420981249998,"error":0.012275796293372547},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.000929791,"before":0.0011170126249999998,"fitted":0.0009692982903225805,"error":0.012128198852947691},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0011624125159235674,"before":0.001241711930116473,"fitted":0.00122578932774518,"error":0.014893064688763632},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.001705164500000001,"before":0.0017319927499999997,"fitted":0.0018560340000000008,"error":0.03182922332685808},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.005994249380000001,"before":0.003104521269999999,"fitted":0.0038923467400000006,"error":0.0835325566371942},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.00271769525,"before":0.0023275518749999993,"fitted":0.0028740258333333347,"error":0.011512512058867034},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.0032127443201320142,"before":0.0025721163742953765,"fitted":0.003457317318050393,"error":0.02840152460360823},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.004926668099999998,"before":0.0033734647999999995,"fitted":0.005193317424999999,"error":0.03990016031505073},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.010124327990000003,"before":0.005165219579999999,"fitted":0.012084509930000004,"error":0.1382863084117736},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.0063422463,"before":0.00651410226785714,"fitted":0.006624137540865382,"error":0.0014797661025946255},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.006350050665993539,"before":0.006171020872605554,"fitted":0.00657085178440712,"error":0.0025268413975226924},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.0078282744,"before":0.007137809091999997,"fitted":0.00790132498275862,"error":0.0035691154515510187},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.012570459539999999,"before":0.008297629541428571,"fitted":0.012927521616666656,"error":0.0086085125778759},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.009128618083333337,"before":0.007645080981250003,"fitted":0.008829443230215827,"error":0.0012976688332787805},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.010022101259984333,"before":0.007449547146882091,"fitted":0.009554064322559699,"error":0.003264643696279821},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.013858678533333335,"before":0.008586632951351352,"fitted":0.013204192319999999,"error":0.007216320058564137},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.028472770100000006,"before":0.01057980329,"fitted":0.022669556849999994,"error":0.04012986507201386},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.0026861558999999994,"before":0.0021489786122448986,"fitted":0.002518791287878787,"error":0.007406214375746031},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.003171042115214181,"before":0.0022671202417635663,"fitted":0.0029916979140360254,"error":0.0121765216960464},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.004508057449999999,"before":0.002801158938461539,"fitted":0.004331780263636362,"error":0.019541544529907466},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.013376880409999995,"before":0.003839753519999997,"fitted":0.010058628155000002,"error":0.05156101933329338},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.0024685223333333335,"before":0.002179287552631578,"fitted":0.0027728673939393946,"error":0.00977639589050995},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.0030477852804054054,"before":0.0023299087672757246,"fitted":0.0033525868855985037,"error":0.015009589024768708},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.0047480824,"before":0.00294579441764706,"fitted":0.005225675850000003,"error":0.0316636496166079},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.011441274720000005,"before":0.004539514810000001,"fitted":0.011727010959999997,"error":0.10255177043480153},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.008653643205882355,"before":0.008452145012195121,"fitted":0.009230774824200911,"error":0.008044216544533078},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.008602950428366923,"before":0.008333787547126057,"fitted":0.009117490931840526,"error":0.005422399297094506},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.012856480170270268,"before":0.01260385091219512,"fitted":0.013273388536051497,"error":0.008260351452401437},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.016287252432499996,"before":0.013643792008499992,"fitted":0.017674206544999974,"error":0.008482293550832187},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.0027647995000000002,"before":0.002513791140625,"fitted":0.0030679034999999996,"error":0.010777143494398482},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.003292103965964343,"before":0.002735224575062902,"fitted":0.003598939796546703,"error":0.021766049773307938},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.004925848950000002,"before":0.0034591536600000004,"fitted":0.0052359162250000015,"error":0.05996668885763966},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.011332156609999996,"before":0.005424988045,"fitted":0.011564809310000016,"error":0.33366947136020036},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.009175039,"before":0.007755816857382553,"fitted":0.008897401907608694,"error":0.002307324579451473},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.010131421377335978,"before":0.007640938003259604,"fitted":0.009591560490378596,"error":0.0016399537391344498},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.013904554333333334,"before":0.008973906033333336,"fitted":0.013126773971052639,"error":0.008739522022411085},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.029602610499999987,"before":0.012041256489999987,"fitted":0.022571990618750024,"error":0.03310294782989145},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":0.6139995086047882,"before":0.2715651798380952,"fitted":0.5013348372142856,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 6 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=light-leader}, measured 4.3 ms and simulated 2.21 ms",
   "the measurements do not determine wakeup_spread, so its value comes mostly from the profile container",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-04","kafkasim":"0.0.0-dev.g86089f8.dirty","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"6.18.44-fc-v5939","system":"linux/amd64","busy":0.009983361064891838},"kafka":"4.3.1","base":"container","seed":8856,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"f1b3e9d93a8cbef00334e57deac7074a2aebd5e6bfa47479df6d977c96f8ea16"}]}}
