# A machine as kafkasim 0.1.0 calibrated it on 2026-12-26, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# What was not found is as in container. Factors are 95 % intervals to both sides.
# Warning: the fit is poor: 55 of 183 figures are more than 25 % off, most of all the p99 of produce.latency{producer=large-leader}, measured 11.6 ms and simulated 27.1 ms.
# Warning: client_delay_spread is not identified by the measurements: it is mostly what container has it to be.
# Warning: rtt is not identified by the measurements: it is mostly what container has it to be.
# Warning: rtt_spread is not identified by the measurements: it is mostly what container has it to be.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.064633 ms     # fitted, within a factor of 1.59, not identified
rtt_same_rack_p99: 0.161713 ms # fitted, within a factor of 1.72, not identified
rtt_cross_rack: 0.064633 ms    # fitted, within a factor of 1.59, not identified
rtt_cross_rack_p99: 0.161713 ms # fitted, within a factor of 1.72, not identified
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 12.532647 ms       # fitted, within a factor of 1.65
cpu_per_request: 0.611901 ms   # fitted, within a factor of 1.08
cpu_idle: 0.05400708709490459  # read 9 times, within a factor of 1.03
cpu_other: 0.059819410729442746 # read 3 times, within a factor of 1.40
wakeup: 0.03437 ms             # fitted, within a factor of 1.64
wakeup_p99: 4.631432 ms        # fitted, within a factor of 1.10
client_delay: 0.036906 ms      # fitted, within a factor of 1.70
client_delay_p99: 0.113635 ms  # fitted, within a factor of 1.75, not identified
client_cpu: 0.740558 ms        # read 27 times, within a factor of 1.16
java_client_cpu: 1.755116 ms   # read 12 times, within a factor of 1.05
replica_delay: 0.443441 ms     # fitted, within a factor of 1.45
replica_delay_p99: 10.685577 ms # fitted, within a factor of 1.31
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 500.018593 ms        # read 230 times, within a factor of 1.03
gc_every_p99: 795.195744 ms    # read 230 times, within a factor of 1.10
gc_pause: 20.643793 ms         # read 230 times, within a factor of 1.05
gc_pause_p99: 48.903527 ms     # read 230 times, within a factor of 1.10
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 2.966388667 s      # read 9 times, within a factor of 1.13
clean_load_p99: 4.637995999 s  # read 9 times, within a factor of 1.63
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":611901.3740854989,"deviation":0.0373943244780372,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":12532646.624397438,"deviation":0.25489440418860004,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":34370.10789844472,"deviation":0.2531193037728845,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":2.107783359619539,"deviation":0.05042809258271828,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":36905.88902170842,"deviation":0.269443397890756,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.48342759838300886,"deviation":0.28553641682151665,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":443441.1573229993,"deviation":0.18812691515313143,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.3678459098771887,"deviation":0.1374284145419431,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":64632.783933513034,"deviation":0.2369871801582901,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.3942211747572721,"deviation":0.2762561425035873,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.05400708709490459,"deviation":0.013767270961675774,"source":"read","readings":9,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":740557.9999999999,"deviation":0.07517896692776749,"source":"read","readings":27,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1755116.0000000005,"deviation":0.02583505933790195,"source":"read","readings":12,"identified":true},
   {"name":"cpu_other","before":0,"after":0.059819410729442746,"deviation":0.17320508075688773,"source":"read","readings":3,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":2966388667.000004,"deviation":0.06403987774161961,"source":"read","readings":9,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.19211963319741854,"deviation":0.25,"source":"read","readings":9,"identified":true},
   {"name":"gc_every","before":0,"after":500018593.0000002,"deviation":0.013150009563948666,"source":"read","readings":230,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.19942976915085878,"deviation":0.046726931351599776,"source":"read","readings":230,"identified":true},
   {"name":"gc_pause","before":0,"after":20643793.000000007,"deviation":0.024444868870263467,"source":"read","readings":230,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.3707247902100978,"deviation":0.046726931351599776,"source":"read","readings":230,"identified":true}
  ],
  "covariance": [
   [0.0013983355031687318,0.0018081864719662842,-0.001727565886493139,-0.0002470510372263604,0.002763857679968173,0.0008367914139172118,-0.00032063256565662294,-0.00019833112360637253,0.0023031860670023035,0.000568466420091825,0,0,0,0,0,0,0,0,0,0],
   [0.0018081864719662842,0.0649711572866614,-0.0009518608999638583,-0.0015712995678312585,-0.011826936266956474,-0.02912171493106331,-0.0014283197984835375,-0.001258332558104388,-0.010433482771119001,-0.007626338794791518,0,0,0,0,0,0,0,0,0,0],
   [-0.001727565886493139,-0.0009518608999638583,0.06406938194246978,-0.009299734228505238,-0.021213702139567157,0.02743416463822463,0.009933573584762954,-0.0058337180643162866,-0.02193925510695912,0.030712998186861275,0,0,0,0,0,0,0,0,0,0],
   [-0.0002470510372263604,-0.0015712995678312585,-0.009299734228505238,0.0025429925215312062,0.000763232063478008,-0.00615896831189309,-0.001994582887056838,-0.0009494223251669259,0.00040564986702262113,-0.006907837002471062,0,0,0,0,0,0,0,0,0,0],
   [0.002763857679968173,-0.011826936266956474,-0.021213702139567157,0.000763232063478008,0.07259974466691625,0.021140703944925482,-0.012198605535558328,0.015858997169407862,0.025439633511184005,-0.02459198337173084,0,0,0,0,0,0,0,0,0,0],
   [0.0008367914139172118,-0.02912171493106331,0.02743416463822463,-0.00615896831189309,0.021140703944925482,0.08153104533127088,0.01960076535327197,-0.002011138811684145,0.003918338238327463,0.02874941825947471,0,0,0,0,0,0,0,0,0,0],
   [-0.00032063256565662294,-0.0014283197984835375,0.009933573584762954,-0.001994582887056838,-0.012198605535558328,0.01960076535327197,0.03539173620503351,-0.013002810008619145,-0.003302884091426837,0.017084505951009115,0,0,0,0,0,0,0,0,0,0],
   [-0.00019833112360637253,-0.001258332558104388,-0.0058337180643162866,-0.0009494223251669259,0.015858997169407862,-0.002011138811684145,-0.013002810008619145,0.018886569123512154,0.0072203064600341975,-0.010113871909612977,0,0,0,0,0,0,0,0,0,0],
   [0.0023031860670023035,-0.010433482771119001,-0.02193925510695912,0.00040564986702262113,0.025439633511184005,0.003918338238327463,-0.003302884091426837,0.0072203064600341975,0.056162923559377846,-0.01129516579738318,0,0,0,0,0,0,0,0,0,0],
   [0.000568466420091825,-0.007626338794791518,0.030712998186861275,-0.006907837002471062,-0.02459198337173084,0.02874941825947471,0.017084505951009115,-0.010113871909612977,-0.01129516579738318,0.07631745627096234,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.00018953774973220098,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.005651877068326358,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0006674502909929148,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.03,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.004101105941161587,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0625,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00017292275153194138,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0021834061135371182,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0005975516140843759,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0021834061135371182]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0013537275000000003,"before":0.0010837147894736847,"fitted":0.002040319875,"error":0.013712234378210734},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0021004873121387288,"before":0.0012127115425023874,"fitted":0.0033184939814750094,"error":0.0706083871764531},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0034521084000000003,"before":0.0014633640000000004,"fitted":0.004783717424999999,"error":0.03950543390447987},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.015025438179999996,"before":0.0024826674599999995,"fitted":0.03174498264999999,"error":0.11381655716600113},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.005251071499999999,"before":0.002218275785714286,"fitted":0.006813012499999998,"error":0.0044227512421365},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.00769996768668407,"before":0.0025109693471953584,"fitted":0.010646806017446173,"error":0.03236606532577192},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.014757068450000004,"before":0.002940107900000001,"fitted":0.019804978999999993,"error":0.05424211411785091},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.04026138607,"before":0.011249909439999997,"fitted":0.07577534457999999,"error":0.6652435967781603},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.0024016211666666675,"before":0.0011293575000000003,"fitted":0.002362668764705883,"error":0.011157919787791869},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0036091021713344326,"before":0.0013177495877337727,"fitted":0.003942323024431341,"error":0.05981653341135937},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0072138749,"before":0.0016479959999999994,"fitted":0.006702694299999997,"error":0.07632609901525976},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.019983891549999994,"before":0.0038882502399999997,"fitted":0.03362258891999994,"error":0.5221110656541228},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.010280959250000004,"before":0.0022869331666666667,"fitted":0.009037665653846153,"error":0.007791108923781429},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.016853038025817557,"before":0.002744150577445653,"fitted":0.013846191048383694,"error":0.0751860666447929},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.038522059899999996,"before":0.0032849909999999993,"fitted":0.029317529249999995,"error":0.06969242188647022},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.09101377516999998,"before":0.015997337399999995,"fitted":0.06911950781000001,"error":0.6234072345691689},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.010885802458333337,"before":0.00735762063235294,"fitted":0.008911543783505154,"error":0.008635462532036335},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.011468581550730966,"before":0.00721413300772803,"fitted":0.009536216777344403,"error":0.005838070733190327},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.018074232227272724,"before":0.011509488499999996,"fitted":0.013545733063829783,"error":0.009498366072161535},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.03541172207000001,"before":0.012308588598333331,"fitted":0.03826210041666667,"error":0.010447495742826728},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.0277544955,"before":0.00852257120588235,"fitted":0.014310877133333337,"error":0.005712195151788878},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.0373102362043058,"before":0.008486237244110632,"fitted":0.01744846072154101,"error":0.014463286304904762},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.07489079519999998,"before":0.012680285786567169,"fitted":0.028884991249999995,"error":0.04116098803035013},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.13512998837999987,"before":0.016538664240000035,"fitted":0.08216903635000018,"error":0.2965982237326133},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0023429109999999996,"before":0.0012181500000000005,"fitted":0.0023736312500000005,"error":0.013528020073128953},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.003602904647058822,"before":0.0014745360595628419,"fitted":0.003775271285958175,"error":0.05640972826838401},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.006478233200000001,"before":0.0019742710000000005,"fitted":0.006524654700000004,"error":0.08464234413485237},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.021164194900000002,"before":0.0043696121000000015,"fitted":0.02710372295000001,"error":0.5295916462212723},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.008273918999999998,"before":0.0025117926153846158,"fitted":0.00762311083333333,"error":0.018946108935110208},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.011200436527777781,"before":0.0031550610569550924,"fitted":0.010856578004151095,"error":0.06464880310297999},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.019700120999999998,"before":0.003916868133333334,"fitted":0.019826277874999996,"error":0.10325743857993318},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.039159069959999994,"before":0.021806447900000005,"fitted":0.052679146609999984,"error":0.5627592799453442},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.009809919624999998,"before":0.006656799511834318,"fitted":0.008374681450000001,"error":0.0025675388559899155},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.011102285742276103,"before":0.006445815601737389,"fitted":0.011154193607661955,"error":0.013636214945349834},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.016015905366666673,"before":0.007371032205882352,"fitted":0.017694172875000008,"error":0.01821571071967811},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.04042653652999999,"before":0.009423666612500001,"fitted":0.05659557809000012,"error":0.12923353282420555},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.035586047499999995,"before":0.007853872958715596,"fitted":0.039158972870370366,"error":0.0028489836018778325},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.047511503481627804,"before":0.008001997756308674,"fitted":0.050614300236696705,"error":0.013519240827705229},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.0994312189,"before":0.009054758512068967,"fitted":0.10357926237058826,"error":0.01682529507513849},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.15764815803000004,"before":0.024760155349999972,"fitted":0.17583046619000012,"error":0.09936545586955566},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.00502579125,"before":0.002282370512195122,"fitted":0.006856703499999999,"error":0.004931290236149235},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.007684964042524007,"before":0.002564926983421431,"fitted":0.010363021627542757,"error":0.028954296152885837},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.014257356700000003,"before":0.003021618350000001,"fitted":0.019152895750000003,"error":0.04858281711564654},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.04636147641,"before":0.012038307460000001,"fitted":0.06748897234999994,"error":0.47863540896255796},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.010354687,"before":0.0023331735283018866,"fitted":0.008887500574999999,"error":0.006374652824552666},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.015331781984006733,"before":0.0027983993080918524,"fitted":0.012999550020989348,"error":0.0621673328701602},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.032379153,"before":0.003395092040000001,"fitted":0.026278842749999996,"error":0.055176532310279205},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.08182038515999995,"before":0.014838660279999999,"fitted":0.06647840749000006,"error":0.4775867488910544},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.024365055218749997,"before":0.008741338134057969,"fitted":0.014446936560240958,"error":0.004791773623032712},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.03145805989173508,"before":0.008680135597510375,"fitted":0.017197306683540636,"error":0.010824101598777738},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.05895431235714287,"before":0.012809944671484375,"fitted":0.027840196115384613,"error":0.03278868153640521},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.11505827748749997,"before":0.017048698737500003,"fitted":0.07603923619999974,"error":0.22436319439802146},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.008519678999999999,"before":0.0026931192500000006,"fitted":0.007719594499999997,"error":0.00812739151483565},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.011372287344444447,"before":0.003325934317833699,"fitted":0.0108806654983165,"error":0.055501609112759386},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.020949674000000005,"before":0.0039944186,"fitted":0.019654245500000007,"error":0.06561410550000306},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.04441374635,"before":0.0213280354,"fitted":0.05393350607999994,"error":0.5297161866395693},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.029381973000000002,"before":0.008002485022988502,"fitted":0.029191210845070426,"error":0.0028754094026474867},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.03846375226867138,"before":0.008280242271144609,"fitted":0.039563478255073545,"error":0.015183303763123136},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.07602924979999999,"before":0.009762711137313432,"fitted":0.07970148500000002,"error":0.019855178514467667},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.14738784243999997,"before":0.024974458799999998,"fitted":0.1571422200750002,"error":0.13710329856972692},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.1828537807239767,"before":0.3709160263047619,"fitted":0.9437914013785714,"error":0.02},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0016711670000000007,"before":0.0010837147894736847,"fitted":0.002040319875,"error":0.013712234378210734},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0024213698843930623,"before":0.0012127115425023874,"fitted":0.0033184939814750094,"error":0.0706083871764531},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0044630011999999995,"before":0.0014633640000000004,"fitted":0.004783717424999999,"error":0.03950543390447987},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.014697758180000001,"before":0.0024826674599999995,"fitted":0.03174498264999999,"error":0.11381655716600113},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.006447103500000001,"before":0.002218275785714286,"fitted":0.006813012499999998,"error":0.0044227512421365},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.009866453981723235,"before":0.0025109693471953584,"fitted":0.010646806017446173,"error":0.03236606532577192},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.01758658525000001,"before":0.002940107900000001,"fitted":0.019804978999999993,"error":0.05424211411785091},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.059528970070000006,"before":0.011249909439999997,"fitted":0.07577534457999999,"error":0.6652435967781603},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.002338815499999999,"before":0.0011293575000000003,"fitted":0.002362668764705883,"error":0.011157919787791869},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0032666500230642513,"before":0.0013177495877337727,"fitted":0.003942323024431341,"error":0.05981653341135937},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.006312754900000004,"before":0.0016479959999999994,"fitted":0.006702694299999997,"error":0.07632609901525976},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.01788673954999999,"before":0.0038882502399999997,"fitted":0.03362258891999994,"error":0.5221110656541228},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.009136809833333334,"before":0.0022869331666666667,"fitted":0.009037665653846153,"error":0.007791108923781429},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.014163717790017207,"before":0.002744150577445653,"fitted":0.013846191048383694,"error":0.0751860666447929},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.03174891475,"before":0.0032849909999999993,"fitted":0.029317529249999995,"error":0.06969242188647022},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.06110445548999999,"before":0.015997337399999995,"fitted":0.06911950781000001,"error":0.6234072345691689},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.008977467264705885,"before":0.00735762063235294,"fitted":0.008911543783505154,"error":0.008635462532036335},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.009327799679903997,"before":0.00721413300772803,"fitted":0.009536216777344403,"error":0.005838070733190327},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.014032349633333328,"before":0.011509488499999996,"fitted":0.013545733063829783,"error":0.009498366072161535},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.031331778474999995,"before":0.012308588598333331,"fitted":0.03826210041666667,"error":0.010447495742826728},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.014296210000000005,"before":0.00852257120588235,"fitted":0.014310877133333337,"error":0.005712195151788878},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.017001128430799647,"before":0.008486237244110632,"fitted":0.01744846072154101,"error":0.014463286304904762},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.03051917828571429,"before":0.012680285786567169,"fitted":0.028884991249999995,"error":0.04116098803035013},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.060880322079999945,"before":0.016538664240000035,"fitted":0.08216903635000018,"error":0.2965982237326133},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0018472950000000008,"before":0.0012181500000000005,"fitted":0.0023736312500000005,"error":0.013528020073128953},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0027275076928104575,"before":0.0014745360595628419,"fitted":0.003775271285958175,"error":0.05640972826838401},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.005036441199999999,"before":0.0019742710000000005,"fitted":0.006524654700000004,"error":0.08464234413485237},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.01163067298,"before":0.0043696121000000015,"fitted":0.02710372295000001,"error":0.5295916462212723},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.0063324155000000016,"before":0.0025117926153846158,"fitted":0.00762311083333333,"error":0.018946108935110208},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.008405046203703703,"before":0.0031550610569550924,"fitted":0.010856578004151095,"error":0.06464880310297999},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.013651148199999998,"before":0.003916868133333334,"fitted":0.019826277874999996,"error":0.10325743857993318},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.039945501960000004,"before":0.021806447900000005,"fitted":0.052679146609999984,"error":0.5627592799453442},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.0100106235,"before":0.006656799511834318,"fitted":0.008374681450000001,"error":0.0025675388559899155},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.01111938683926476,"before":0.006445815601737389,"fitted":0.011154193607661955,"error":0.013636214945349834},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.016409121366666665,"before":0.007371032205882352,"fitted":0.017694172875000008,"error":0.01821571071967811},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.03148546004999998,"before":0.009423666612500001,"fitted":0.05659557809000012,"error":0.12923353282420555},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.03929702318750001,"before":0.007853872958715596,"fitted":0.039158972870370366,"error":0.0028489836018778325},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.053076864386408545,"before":0.008001997756308674,"fitted":0.050614300236696705,"error":0.013519240827705229},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.11362631634999999,"before":0.009054758512068967,"fitted":0.10357926237058826,"error":0.01682529507513849},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.19329974203000003,"before":0.024760155349999972,"fitted":0.17583046619000012,"error":0.09936545586955566},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.0060538875000000015,"before":0.002282370512195122,"fitted":0.006856703499999999,"error":0.004931290236149235},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.008981258973936904,"before":0.002564926983421431,"fitted":0.010363021627542757,"error":0.028954296152885837},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.016452812699999993,"before":0.003021618350000001,"fitted":0.019152895750000003,"error":0.04858281711564654},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.056276418205000005,"before":0.012038307460000001,"fitted":0.06748897234999994,"error":0.47863540896255796},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.009420799499999999,"before":0.0023331735283018866,"fitted":0.008887500574999999,"error":0.006374652824552666},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.013243659369528616,"before":0.0027983993080918524,"fitted":0.012999550020989348,"error":0.0621673328701602},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.027761049,"before":0.003395092040000001,"fitted":0.026278842749999996,"error":0.055176532310279205},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.05716312052,"before":0.014838660279999999,"fitted":0.06647840749000006,"error":0.4775867488910544},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.014189989602941171,"before":0.008741338134057969,"fitted":0.014446936560240958,"error":0.004791773623032712},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.01645359937963875,"before":0.008680135597510375,"fitted":0.017197306683540636,"error":0.010824101598777738},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.028774985071428567,"before":0.012809944671484375,"fitted":0.027840196115384613,"error":0.03278868153640521},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.05266800557499998,"before":0.017048698737500003,"fitted":0.07603923619999974,"error":0.22436319439802146},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.006201343500000003,"before":0.0026931192500000006,"fitted":0.007719594499999997,"error":0.00812739151483565},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.008352262652380956,"before":0.003325934317833699,"fitted":0.0108806654983165,"error":0.055501609112759386},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.013893630999999998,"before":0.0039944186,"fitted":0.019654245500000007,"error":0.06561410550000306},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.03757834170000001,"before":0.0213280354,"fitted":0.05393350607999994,"error":0.5297161866395693},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.03147912499999999,"before":0.008002485022988502,"fitted":0.029191210845070426,"error":0.0028754094026474867},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.041646387939661945,"before":0.008280242271144609,"fitted":0.039563478255073545,"error":0.015183303763123136},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.07818182631999998,"before":0.009762711137313432,"fitted":0.07970148500000002,"error":0.019855178514467667},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.16937648121999996,"before":0.024974458799999998,"fitted":0.1571422200750002,"error":0.13710329856972692},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.129469100494204,"before":0.3709160263047619,"fitted":0.9437914013785714,"error":0.02},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0019333110000000003,"before":0.0010837147894736847,"fitted":0.002040319875,"error":0.013712234378210734},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.0029178653641618504,"before":0.0012127115425023874,"fitted":0.0033184939814750094,"error":0.0706083871764531},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.005052825200000001,"before":0.0014633640000000004,"fitted":0.004783717424999999,"error":0.03950543390447987},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.017861180900000006,"before":0.0024826674599999995,"fitted":0.03174498264999999,"error":0.11381655716600113},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.007610367499999999,"before":0.002218275785714286,"fitted":0.006813012499999998,"error":0.0044227512421365},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.009379501493472588,"before":0.0025109693471953584,"fitted":0.010646806017446173,"error":0.03236606532577192},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.015292824899999998,"before":0.002940107900000001,"fitted":0.019804978999999993,"error":0.05424211411785091},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.035673866070000004,"before":0.011249909439999997,"fitted":0.07577534457999999,"error":0.6652435967781603},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.00259891175,"before":0.0011293575000000003,"fitted":0.002362668764705883,"error":0.011157919787791869},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.003677534630971995,"before":0.0013177495877337727,"fitted":0.003942323024431341,"error":0.05981653341135937},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0070500349000000035,"before":0.0016479959999999994,"fitted":0.006702694299999997,"error":0.07632609901525976},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.01873870755,"before":0.0038882502399999997,"fitted":0.03362258891999994,"error":0.5221110656541228},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.011550719500000002,"before":0.0022869331666666667,"fitted":0.009037665653846153,"error":0.007791108923781429},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.01639413834767643,"before":0.002744150577445653,"fitted":0.013846191048383694,"error":0.0751860666447929},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.0335478775,"before":0.0032849909999999993,"fitted":0.029317529249999995,"error":0.06969242188647022},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.08393588717,"before":0.015997337399999995,"fitted":0.06911950781000001,"error":0.6234072345691689},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.009482239624999998,"before":0.00735762063235294,"fitted":0.008911543783505154,"error":0.008635462532036335},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.010394919816277545,"before":0.00721413300772803,"fitted":0.009536216777344403,"error":0.005838070733190327},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.015799910224999998,"before":0.011509488499999996,"fitted":0.013545733063829783,"error":0.009498366072161535},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.04524212207000001,"before":0.012308588598333331,"fitted":0.03826210041666667,"error":0.010447495742826728},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.016774236181818187,"before":0.00852257120588235,"fitted":0.014310877133333337,"error":0.005712195151788878},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.022169986208040424,"before":0.008486237244110632,"fitted":0.01744846072154101,"error":0.014463286304904762},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.04213309395,"before":0.012680285786567169,"fitted":0.028884991249999995,"error":0.04116098803035013},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.10603200463999989,"before":0.016538664240000035,"fitted":0.08216903635000018,"error":0.2965982237326133},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.002228223,"before":0.0012181500000000005,"fitted":0.0023736312500000005,"error":0.013528020073128953},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.003810403800653595,"before":0.0014745360595628419,"fitted":0.003775271285958175,"error":0.05640972826838401},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0067305464000000014,"before":0.0019742710000000005,"fitted":0.006524654700000004,"error":0.08464234413485237},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.028700834900000007,"before":0.0043696121000000015,"fitted":0.02710372295000001,"error":0.5295916462212723},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.007340031000000004,"before":0.0025117926153846158,"fitted":0.00762311083333333,"error":0.018946108935110208},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.010689935481481483,"before":0.0031550610569550924,"fitted":0.010856578004151095,"error":0.06464880310297999},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.020683161000000005,"before":0.003916868133333334,"fitted":0.019826277874999996,"error":0.10325743857993318},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.04938268596,"before":0.021806447900000005,"fitted":0.052679146609999984,"error":0.5627592799453442},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.010746413590909096,"before":0.006656799511834318,"fitted":0.008374681450000001,"error":0.0025675388559899155},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.012874423602268287,"before":0.006445815601737389,"fitted":0.011154193607661955,"error":0.013636214945349834},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.019680460500000007,"before":0.007371032205882352,"fitted":0.017694172875000008,"error":0.01821571071967811},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.05311234026499998,"before":0.009423666612500001,"fitted":0.05659557809000012,"error":0.12923353282420555},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.07238451187499999,"before":0.007853872958715596,"fitted":0.039158972870370366,"error":0.0028489836018778325},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.08145335004662188,"before":0.008001997756308674,"fitted":0.050614300236696705,"error":0.013519240827705229},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.15413193288333335,"before":0.009054758512068967,"fitted":0.10357926237058826,"error":0.01682529507513849},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.21479555003000006,"before":0.024760155349999972,"fitted":0.17583046619000012,"error":0.09936545586955566},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.00712294325,"before":0.002282370512195122,"fitted":0.006856703499999999,"error":0.004931290236149235},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.009552080936899864,"before":0.002564926983421431,"fitted":0.010363021627542757,"error":0.028954296152885837},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.015961292699999997,"before":0.003021618350000001,"fitted":0.019152895750000003,"error":0.04858281711564654},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.04557504441,"before":0.012038307460000001,"fitted":0.06748897234999994,"error":0.47863540896255796},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.01103189266666667,"before":0.0023331735283018866,"fitted":0.008887500574999999,"error":0.006374652824552666},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.014982224692760941,"before":0.0027983993080918524,"fitted":0.012999550020989348,"error":0.0621673328701602},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.029438770999999996,"before":0.003395092040000001,"fitted":0.026278842749999996,"error":0.055176532310279205},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.06660030452,"before":0.014838660279999999,"fitted":0.06647840749000006,"error":0.4775867488910544},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.016390371361111107,"before":0.008741338134057969,"fitted":0.014446936560240958,"error":0.004791773623032712},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.020929238632840724,"before":0.008680135597510375,"fitted":0.017197306683540636,"error":0.010824101598777738},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.0391249915,"before":0.012809944671484375,"fitted":0.027840196115384613,"error":0.03278868153640521},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.08105929364999996,"before":0.017048698737500003,"fitted":0.07603923619999974,"error":0.22436319439802146},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.007643135500000004,"before":0.0026931192500000006,"fitted":0.007719594499999997,"error":0.00812739151483565},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.011060406223809521,"before":0.003325934317833699,"fitted":0.0108806654983165,"error":0.055501609112759386},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.021692415000000003,"before":0.0039944186,"fitted":0.019654245500000007,"error":0.06561410550000306},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.0516030457,"before":0.0213280354,"fitted":0.05393350607999994,"error":0.5297161866395693},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.04130952516666667,"before":0.008002485022988502,"fitted":0.029191210845070426,"error":0.0028754094026474867},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.05919167918573115,"before":0.008280242271144609,"fitted":0.039563478255073545,"error":0.015183303763123136},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.12426936314999999,"before":0.009762711137313432,"fitted":0.07970148500000002,"error":0.019855178514467667},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.19876806643999995,"before":0.024974458799999998,"fitted":0.1571422200750002,"error":0.13710329856972692},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.1656783036128529,"before":0.3709160263047619,"fitted":0.9437914013785714,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 55 of 183 figures are more than 25 % off, most of all the p99 of produce.latency{producer=large-leader}, measured 11.6 ms and simulated 27.1 ms",
   "client_delay_spread is not identified by the measurements: it is mostly what container has it to be",
   "rtt is not identified by the measurements: it is mostly what container has it to be",
   "rtt_spread is not identified by the measurements: it is mostly what container has it to be"
  ],
  "life_spread": 0.09091715321592461,
  "provenance": {"date":"2026-12-26","kafkasim":"0.1.0","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.03161397670549082},"kafka":"4.3.1","base":"container","seed":1,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"c71b3b8b38cbc75abc6c74e410a901ba849808a2e08532042e7ad013e7e0693d"},{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"447bd4ff032a994627019661e1217971d51f55c3f393329d25d6c848a1da8ef7"},{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"bb89b8dd9b488ad3c3e13b33a00171838ecdab02cf52b19edd49cb5e976dca79"}]}}
