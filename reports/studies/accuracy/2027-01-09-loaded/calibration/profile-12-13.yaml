# Hardware profile calibrated by kafkasim 0.2.0-dev on 2027-01-09, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v892, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 13 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 92.6 ms and simulated 153 ms.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.082092 ms     # fitted, within a factor of 1.44
rtt_same_rack_p99: 0.183801 ms # fitted, within a factor of 1.49
rtt_cross_rack: 0.082092 ms    # fitted, within a factor of 1.44
rtt_cross_rack_p99: 0.183801 ms # fitted, within a factor of 1.49
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 15.73995 ms        # fitted, within a factor of 1.53
cpu_per_request: 0.862097 ms   # fitted, within a factor of 1.12
cpu_idle: 0.07329360041241455  # measured 3 times, within a factor of 1.00
cpu_other: 0.07464427998016444 # measured once, within a factor of 1.80
wakeup: 0.198559 ms            # fitted, within a factor of 1.70
wakeup_p99: 11.960401 ms       # fitted, within a factor of 1.13
client_delay: 0.056477 ms      # fitted, within a factor of 1.97
client_delay_p99: 0.444559 ms  # fitted, within a factor of 1.57
client_cpu: 1.88062 ms         # measured 8 times, within a factor of 1.36
java_client_cpu: 2.591514 ms   # measured 4 times, within a factor of 1.10
replica_delay: 1.507454 ms     # fitted, within a factor of 1.56
replica_delay_p99: 20.061842 ms # fitted, within a factor of 1.53
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 658.866748 ms        # measured 61 times, within a factor of 1.06
gc_every_p99: 1.095884294 s    # measured 61 times, within a factor of 1.20
gc_pause: 29.358754 ms         # measured 61 times, within a factor of 1.11
gc_pause_p99: 79.25521 ms      # measured 61 times, within a factor of 1.20
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 4.341028008 s      # measured 3 times, within a factor of 1.13
clean_load_p99: 5.551430477 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"format": 2,
  "parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":862097.4201075118,"deviation":0.05649018455614337,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":15739950.133638626,"deviation":0.21542877549363929,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":198559.0838533145,"deviation":0.27111585172130226,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.7616755835305942,"deviation":0.06374369122786255,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":56476.764998108905,"deviation":0.34689770144551896,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.8869047249729975,"deviation":0.23028093260058383,"source":"fitted","identified":true},
   {"name":"replica_delay","before":200000.00000000003,"after":1507454.447253187,"deviation":0.22586474867545464,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.1126442071818836,"deviation":0.21597281471303162,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":82092.27657514472,"deviation":0.1851830542465418,"source":"fitted","identified":true},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.3464713817315281,"deviation":0.2038810931423109,"source":"fitted","identified":true},
   {"name":"cpu_idle","before":0.05,"after":0.07329360041241455,"deviation":0.000037255282462184896,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1880620.0000000012,"deviation":0.155370811394308,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":2591514.0000000005,"deviation":0.05085167855187443,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.07464427998016444,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":4341028007.999997,"deviation":0.06103820325135808,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.10572126921771709,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":658866747.9999998,"deviation":0.02800294800797143,"source":"read","readings":61,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.21871001569727094,"deviation":0.09128709291752768,"source":"read","readings":61,"identified":true},
   {"name":"gc_pause","before":0,"after":29358753.999999948,"deviation":0.054656989265459255,"source":"read","readings":61,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.4268847315783438,"deviation":0.09128709291752768,"source":"read","readings":61,"identified":true}
  ],
  "covariance": [
   [0.0031911409511871393,-0.002693397383612913,-0.0009852096807293055,-0.0012367384559934644,0.0028010249806635057,0.0014312011274968876,0.002929930105511513,-0.0033305829927012466,-0.0014985313183064708,0.003465418397032686,0,0,0,0,0,0,0,0,0,0],
   [-0.002693397383612913,0.04640955731068884,-0.0006712700982202647,4.9248924399280646e-8,0.01996250000668372,0.008417829965130599,-0.008920593552843503,-0.01049560215587569,0.01611374484497085,0.0022470636221250755,0,0,0,0,0,0,0,0,0,0],
   [-0.0009852096807293055,-0.0006712700982202647,0.07350380505456715,-0.009893761545138808,-0.045584243221931366,-0.020796232374320763,-0.010465077372369541,-0.0030049330233342508,0.0038612499340414078,-0.006307813114171613,0,0,0,0,0,0,0,0,0,0],
   [-0.0012367384559934644,4.9248924399280646e-8,-0.009893761545138808,0.004063258171353081,0.006265121300362919,-0.0013697263227462194,-0.002244535659292733,0.001268629140257745,0.00018731558636065214,-0.0008614816720247828,0,0,0,0,0,0,0,0,0,0],
   [0.0028010249806635057,0.01996250000668372,-0.045584243221931366,0.006265121300362919,0.12033801526818441,0.0218567170889684,-0.0004136027533314223,-0.008416263631853937,0.011874704176176863,0.005244843608747042,0,0,0,0,0,0,0,0,0,0],
   [0.0014312011274968876,0.008417829965130599,-0.020796232374320763,-0.0013697263227462194,0.0218567170889684,0.053029307919394635,0.0015967275899578632,-0.00914704585003203,0.007068447191336893,0.005776642362021273,0,0,0,0,0,0,0,0,0,0],
   [0.002929930105511513,-0.008920593552843503,-0.010465077372369541,-0.002244535659292733,-0.0004136027533314223,0.0015967275899578632,0.051014884694226284,-0.027439387325589107,-0.02482390302279054,0.001440824992806538,0,0,0,0,0,0,0,0,0,0],
   [-0.0033305829927012466,-0.01049560215587569,-0.0030049330233342508,0.001268629140257745,-0.008416263631853937,-0.00914704585003203,-0.027439387325589107,0.04664425669506948,0.010397398257519529,0.00465294998524407,0,0,0,0,0,0,0,0,0,0],
   [-0.0014985313183064708,0.01611374484497085,0.0038612499340414078,0.00018731558636065214,0.011874704176176863,0.007068447191336893,-0.02482390302279054,0.010397398257519529,0.03429276358007764,-0.003674258025561136,0,0,0,0,0,0,0,0,0,0],
   [0.003465418397032686,0.0022470636221250755,-0.006307813114171613,-0.0008614816720247828,0.005244843608747042,0.005776642362021273,0.001440824992806538,0.00465294998524407,-0.003674258025561136,0.04156750014090365,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,1.3879560713371814e-9,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.02414008903332563,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.0025858932115431664,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0037256622561541,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.000784165097137151,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008333333333333331,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.002987386475564528,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008333333333333331]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.005455871000000001,"before":0.0018950820000000006,"fitted":0.005097471875,"error":0.017336984113790643},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.007841778548648646,"before":0.002339392265714286,"fitted":0.0073613718797213065,"error":0.03505122351927212},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.017399807500000006,"before":0.003364180666666666,"fitted":0.013346406100000003,"error":0.05943866638158427},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.029707468499999997,"before":0.0073891830000000006,"fitted":0.04007264183000002,"error":0.2037814096173163},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.023576575249999995,"before":0.003419042545454545,"fitted":0.020801126000000003,"error":0.019321015434052038},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.035352371566572234,"before":0.004106030808500478,"fitted":0.03007057221271478,"error":0.06115097869181821},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.08201174955,"before":0.0053389985999999995,"fitted":0.06142907666666667,"error":0.11202057299146556},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.18479579088999998,"before":0.018222940100000005,"fitted":0.14546370515000004,"error":0.649479775851747},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.006217727500000002,"before":0.002368232636363636,"fitted":0.006579435730769233,"error":0.02801685496145375},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.009214648500863556,"before":0.0032118553881506097,"fitted":0.01037697931398472,"error":0.07034609529520063},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.018356633500000004,"before":0.005585850800000003,"fitted":0.02096496550000004,"error":0.06969709395103336},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.050228100910000004,"before":0.014053538960000006,"fitted":0.05958401989000002,"error":0.17338437565181708},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.05472255949999999,"before":0.004225810769230769,"fitted":0.07152162049999998,"error":0.030091136981935347},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.07197922720255183,"before":0.0056023784742268035,"fitted":0.08297786706241958,"error":0.07949987633820577},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.16129720255000002,"before":0.008567193150000001,"fitted":0.1646788607,"error":0.08081078812945096},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.27863809975,"before":0.0317875814,"fitted":0.23969923053000006,"error":0.21702016384503534},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.01280346511538462,"before":0.008344916999999997,"fitted":0.012865923405263158,"error":0.008185573917879333},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.014675706653735953,"before":0.008458480710298541,"fitted":0.014807823114352333,"error":0.028576141063551455},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.024990514875,"before":0.012553132350400007,"fitted":0.02394821931250001,"error":0.06252235155405662},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.053297806730000015,"before":0.017574788950000007,"fitted":0.059132084081999964,"error":0.47755288548683433},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.05231645242857142,"before":0.009716303674698794,"fitted":0.05058286841666667,"error":0.010778055829088567},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.07509719322612733,"before":0.010008302568512262,"fitted":0.06127577223540682,"error":0.02280639880836318},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.17783848939999994,"before":0.014030969338461539,"fitted":0.11581690964516128,"error":0.06247296265308528},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.28827451300000007,"before":0.03314941869999998,"fitted":0.20109440675714294,"error":0.3621127153675015},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0039731190000000015,"before":0.002259235785714285,"fitted":0.00622182325,"error":0.014631414873277826},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.007034309196774194,"before":0.003164960987798113,"fitted":0.009566011657927594,"error":0.05041404536844394},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.014221311000000006,"before":0.005033710700000002,"fitted":0.018241945250000002,"error":0.07972401035791393},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.0575274999,"before":0.013925907494999997,"fitted":0.06225526686999998,"error":0.4344021328488838},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.015663102999999998,"before":0.0037014178333333327,"fitted":0.023429119499999998,"error":0.016381020978398},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.0290977075955414,"before":0.00487439283483653,"fitted":0.03402206147092784,"error":0.07115283136057596},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.07329546180000003,"before":0.006989413800000002,"fitted":0.07213329049999999,"error":0.07483585536534054},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.13571719082,"before":0.030318919050000004,"fitted":0.15138815925,"error":0.3418837724246579},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.01951100271428571,"before":0.009199184105263158,"fitted":0.011981223086206895,"error":0.01138457520722515},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.024073463457729472,"before":0.011299874646220074,"fitted":0.02210837751066587,"error":0.0320593536615568},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.04170711019999999,"before":0.017623357666666672,"fitted":0.04611440557500003,"error":0.036967601985624904},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.09257877487999999,"before":0.04318035923999998,"fitted":0.15332977277333343,"error":0.12003992873623182},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.3249930230625,"before":0.011333243094736843,"fitted":0.3400805506304348,"error":0.019623947869955076},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.33859995993841296,"before":0.01469522295953718,"fitted":0.3548764419859141,"error":0.0896867601988342},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.5061895775,"before":0.024686474285714296,"fitted":0.5270300256249999,"error":0.059739597958091785},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.6049130081949999,"before":0.06320816103999997,"fitted":0.732296118086,"error":0.1818604282810202},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.021331967500000003,"before":0.003487060666666667,"fitted":0.01965186240909091,"error":0.01319977300368511},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.030224651186721994,"before":0.004122783171435384,"fitted":0.027209989326946963,"error":0.019804067324616217},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.059100363899999994,"before":0.005268001599999999,"fitted":0.05340310143333334,"error":0.054954918189563016},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.164566137995,"before":0.014813102020000017,"fitted":0.12861571009000003,"error":0.22879507339849176},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.03451562633333333,"before":0.004174642600000002,"fitted":0.03979577161764705,"error":0.031121233749947113},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.052087137271144286,"before":0.005494240099802926,"fitted":0.05804278503988214,"error":0.07184338710331},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.12548833210000004,"before":0.008410284630769232,"fitted":0.1332609020500001,"error":0.08644237783337204},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.22254452688999998,"before":0.029981408800000005,"fitted":0.21844808979666652,"error":0.24010245691175874},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.0394577131923077,"before":0.010084889394160584,"fitted":0.03916162625155279,"error":0.0056909432409463275},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.05662633725471804,"before":0.010422194666948,"fitted":0.049388213782034736,"error":0.02857369924157078},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.11638756595000005,"before":0.014301181167251464,"fitted":0.09265042729999999,"error":0.046178265154464535},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.2552216499766666,"before":0.03538900209666658,"fitted":0.17122000838375004,"error":0.3747062802055708},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.01529173266666667,"before":0.003977215499999999,"fitted":0.021648725000000004,"error":0.017740858327983312},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.025673839838141026,"before":0.005161141433603579,"fitted":0.03030048545277548,"error":0.055870084687372014},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.06000476080000001,"before":0.007121304950000004,"fitted":0.05894744673333334,"error":0.06844465011643339},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.12733906867999997,"before":0.032455393049999996,"fitted":0.13591642088000006,"error":0.2640610754538117},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.16816537525,"before":0.01525540855813953,"fitted":0.16817107402173914,"error":0.02768484550767097},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.21111735958680486,"before":0.020580011634171693,"fitted":0.21594358853738305,"error":0.05229610388695453},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.44696600550000004,"before":0.038973973913043476,"fitted":0.45455292925000007,"error":0.058581459948828414},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.5770649270660001,"before":0.08706176719999995,"fitted":0.6681119942993751,"error":0.12395906087990635},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.2251623094131323,"before":0.4231729264857143,"fitted":1.0488028535999998,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 13 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 92.6 ms and simulated 153 ms"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-09","kafkasim":"0.2.0-dev","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v892","system":"linux/amd64","busy":0.011647254575707144},"kafka":"4.3.1","base":"container","seed":8225,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"d1b1e7e1347e20b32bce114f15a8dccdcda1b22571c23700b5d554bbee779524","revision":2,"repetitions":1,"sha256":"6633c587307e9fb694e03b904e08864cd3c0b7de65389d803601d92bee570d76"}]}}
