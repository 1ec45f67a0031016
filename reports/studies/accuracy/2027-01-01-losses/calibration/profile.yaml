# Hardware profile calibrated by kafkasim 0.0.0-dev on 2027-01-01, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 18 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 84.7 ms and simulated 139 ms.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.050121 ms     # fitted, within a factor of 1.81, not determined by the data
rtt_same_rack_p99: 0.078124 ms # fitted, within a factor of 1.53
rtt_cross_rack: 0.050121 ms    # fitted, within a factor of 1.81, not determined by the data
rtt_cross_rack_p99: 0.078124 ms # fitted, within a factor of 1.53
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 15.400673 ms       # fitted, within a factor of 1.77
cpu_per_request: 0.904584 ms   # fitted, within a factor of 1.13
cpu_idle: 0.06657642623820212  # measured 3 times, within a factor of 1.06
cpu_other: 0.048324486057685904 # measured once, within a factor of 1.80
wakeup: 0.235187 ms            # fitted, within a factor of 1.42
wakeup_p99: 12.439424 ms       # fitted, within a factor of 1.18
client_delay: 0.028847 ms      # fitted, within a factor of 1.75
client_delay_p99: 0.48501 ms   # fitted, within a factor of 1.71, not determined by the data
client_cpu: 2.006873 ms        # measured 8 times, within a factor of 1.32
java_client_cpu: 2.731203 ms   # measured 4 times, within a factor of 1.15
replica_delay: 0.661155 ms     # fitted, within a factor of 1.79
replica_delay_p99: 31.483972 ms # fitted, within a factor of 1.33
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 700.382088 ms        # measured 57 times, within a factor of 1.06
gc_every_p99: 1.147445009 s    # measured 57 times, within a factor of 1.20
gc_pause: 35.500921 ms         # measured 57 times, within a factor of 1.12
gc_pause_p99: 101.583182 ms    # measured 57 times, within a factor of 1.20
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 4.170526371 s      # measured 3 times, within a factor of 1.13
clean_load_p99: 5.372793886 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":904584.0543130349,"deviation":0.0644283168494033,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":15400672.715846173,"deviation":0.2905954937804041,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":235186.97259685845,"deviation":0.17791235723059187,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":1.7057831845576519,"deviation":0.08268384519108948,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":28847.219318265925,"deviation":0.2842045900403587,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":1.2131304277461559,"deviation":0.27435546984387693,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":661154.6242418216,"deviation":0.29631842063017616,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.6606482602943933,"deviation":0.14370337261633864,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":50120.589723812955,"deviation":0.30378769212800355,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.19079468015439122,"deviation":0.2164093846146915,"source":"fitted","identified":true},
   {"name":"cpu_idle","before":0.05,"after":0.06657642623820212,"deviation":0.02888397803893426,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":2006873.0000000016,"deviation":0.1427097071858024,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":2731202.9999999995,"deviation":0.07258690739462792,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.048324486057685904,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":4170526370.9999995,"deviation":0.06286513296106909,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.10888560428588662,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":700382087.9999999,"deviation":0.028107486080386466,"source":"read","readings":57,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.21220686627656551,"deviation":0.0944911182523068,"source":"read","readings":57,"identified":true},
   {"name":"gc_pause","before":0,"after":35500920.99999998,"deviation":0.05985805107180245,"source":"read","readings":57,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.45191837466402957,"deviation":0.0944911182523068,"source":"read","readings":57,"identified":true}
  ],
  "covariance": [
   [0.004151008012047105,-0.0009403563722221136,0.0008992616997754049,-0.000793510900437999,0.006511749990213757,-0.00018932044157481012,-0.0016626367938108125,-0.0011080913828391647,-0.006278581031596845,0.001528412442003026,0,0,0,0,0,0,0,0,0,0],
   [-0.0009403563722221136,0.08444574100547689,-0.002995587912777836,0.003849978644367741,-0.017538168254321633,-0.001290332425926177,0.0014124157838772862,-0.0152368060837623,-0.0034130918278448795,0.012915910874857165,0,0,0,0,0,0,0,0,0,0],
   [0.0008992616997754049,-0.002995587912777836,0.03165280685534574,-0.006788219976674322,0.02658833235879346,0.019555444647172394,0.009891844207571061,-0.0009119746479395795,-0.0053929210003003086,-0.011889061134350275,0,0,0,0,0,0,0,0,0,0],
   [-0.000793510900437999,0.003849978644367741,-0.006788219976674322,0.0068366182555840505,-0.005919654927049727,-0.003988815494827012,-0.014944495432002616,0.0008734257811532547,0.0034925269114715165,0.010307862228419635,0,0,0,0,0,0,0,0,0,0],
   [0.006511749990213757,-0.017538168254321633,0.02658833235879346,-0.005919654927049727,0.08077224900000836,0.02105488841227368,0.011779877436945729,-0.0024026991214772804,-0.009777241650784854,0.012083176678756136,0,0,0,0,0,0,0,0,0,0],
   [-0.00018932044157481012,-0.001290332425926177,0.019555444647172394,-0.003988815494827012,0.02105488841227368,0.07527092383325446,0.010041250859861284,0.0016204662990867522,0.009758827449596653,-0.009280810613305688,0,0,0,0,0,0,0,0,0,0],
   [-0.0016626367938108125,0.0014124157838772862,0.009891844207571061,-0.014944495432002616,0.011779877436945729,0.010041250859861284,0.087804606404762,-0.028234403530962272,0.010277974062190453,-0.007877349043117671,0,0,0,0,0,0,0,0,0,0],
   [-0.0011080913828391647,-0.0152368060837623,-0.0009119746479395795,0.0008734257811532547,-0.0024026991214772804,0.0016204662990867522,-0.028234403530962272,0.020650659301310263,-0.007169596645360711,-0.006910750639674184,0,0,0,0,0,0,0,0,0,0],
   [-0.006278581031596845,-0.0034130918278448795,-0.0053929210003003086,0.0034925269114715165,-0.009777241650784854,0.009758827449596653,0.010277974062190453,-0.007169596645360711,0.09228696188845868,0.00459106887390854,0,0,0,0,0,0,0,0,0,0],
   [0.001528412442003026,0.012915910874857165,-0.011889061134350275,0.010307862228419635,0.012083176678756136,-0.009280810613305688,-0.007877349043117671,-0.006910750639674184,0.00459106887390854,0.04683302174930948,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.0008342841873536366,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.020366060525057458,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00526885912511629,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0039520249422128955,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0007900307737591189,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008928571428571426,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0035829862781145104,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.008928571428571426]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.004980735000000002,"before":0.0019214789999999994,"fitted":0.005240831125000001,"error":0.022418247843076906},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.00858075230421687,"before":0.0024472089221611727,"fitted":0.008312985654307523,"error":0.072290370264702},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.019195493500000004,"before":0.0035132748666666675,"fitted":0.014873394300000007,"error":0.08414301428700002},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.046095400280000004,"before":0.008243773279999997,"fitted":0.056818400789999966,"error":0.3158162450009988},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.016842750999999996,"before":0.0035149530714285717,"fitted":0.022036479750000004,"error":0.030192148895320906},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.02995627929479769,"before":0.004193458392119173,"fitted":0.032507636055458054,"error":0.06371839877196482},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.0741081081,"before":0.005542706899999999,"fitted":0.06856376264999997,"error":0.135482408378345},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.14708375498,"before":0.018493603650000003,"fitted":0.14483718118499994,"error":0.6079555000750981},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.009715711500000002,"before":0.002535423499999999,"fitted":0.006778879250000002,"error":0.026819881500588158},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.014447348008025686,"before":0.0034924606500275775,"fitted":0.010778360043026403,"error":0.06705791865703972},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.03216834475,"before":0.0060314964,"fitted":0.021586247300000003,"error":0.07544613590534063},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.06694764467,"before":0.017218927899999986,"fitted":0.06355550119000004,"error":0.2122350698276687},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.11966873549999998,"before":0.004376418346153845,"fitted":0.09401607250000002,"error":0.022081028027035397},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.15660087523327618,"before":0.005793443948109299,"fitted":0.10425359769254723,"error":0.08408896816354591},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.34901852074999995,"before":0.008909618300000007,"fitted":0.19678026572857144,"error":0.09570884748468156},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.52132052975,"before":0.034661006917499994,"fitted":0.33828110275000006,"error":0.4148440677504037},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.012272579235294115,"before":0.008402624994444448,"fitted":0.012974326615384611,"error":0.007157628525427856},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.013425248770245674,"before":0.00861189605187116,"fitted":0.015033918894731022,"error":0.05834005226372315},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0218824695,"before":0.012618432427999994,"fitted":0.02490248745454546,"error":0.07096692758660725},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.04129292283999999,"before":0.015068773537500005,"fitted":0.05696782273000014,"error":0.703627576255322},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.050905087625,"before":0.009855950458333337,"fitted":0.05727009676595746,"error":0.0165104661486834},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.07086667837904469,"before":0.010652246945432453,"fitted":0.06942361880438044,"error":0.08687153000154375},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.15998124018000004,"before":0.014217449175000006,"fitted":0.13216992056470586,"error":0.09962929411949942},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.25352994758999986,"before":0.05025431510999999,"fitted":0.2243271056900001,"error":0.601194185395017},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.005881855000000002,"before":0.0023257079000000005,"fitted":0.006351871312500002,"error":0.0200487508660832},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.009090709774509802,"before":0.0031817486919617777,"fitted":0.010846778406364745,"error":0.054168011631190074},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.01758986200000001,"before":0.00498974665,"fitted":0.01945763750000001,"error":0.09948644393937173},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.06710099874000001,"before":0.013045104535000001,"fitted":0.09974317006999996,"error":0.49367427396415026},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.024674303500000005,"before":0.003761493166666666,"fitted":0.026651305999999996,"error":0.04340834463589052},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.0401532937138643,"before":0.004989881410407728,"fitted":0.04016843504549249,"error":0.09859757817137156},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.09701949430000001,"before":0.007333477800000005,"fitted":0.07822376920000003,"error":0.132775326488112},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.20269498307,"before":0.0324639126,"fitted":0.26321354748,"error":0.4061266899693898},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.01884888116666667,"before":0.009565942035294116,"fitted":0.011989810300000004,"error":0.020326063185294},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.022556592692154518,"before":0.012560155181498209,"fitted":0.020888948696567,"error":0.05251626203612658},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.036795186475000005,"before":0.0208352042,"fitted":0.042192075900000035,"error":0.053006070325645124},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.084658093135,"before":0.05815795641000001,"fitted":0.13876330429000006,"error":0.13822861150013674},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.3706312856923077,"before":0.011777453000000002,"fitted":0.3682652683076923,"error":0.016218238826580588},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.3697299091416396,"before":0.01756849794396148,"fitted":0.3854895432727904,"error":0.07770428983436044},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.490695437,"before":0.03289251750000002,"fitted":0.5792683347166666,"error":0.04949282793329546},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.58109984759,"before":0.09207283688999987,"fitted":0.8188875238760004,"error":0.15103612932497715},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.017399807500000006,"before":0.0035372675681818173,"fitted":0.020774911000000004,"error":0.009813411518732242},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.02753561707964602,"before":0.004262357946541616,"fitted":0.02966157759839286,"error":0.07167665178714958},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.0642383871,"before":0.0055263229,"fitted":0.061669375500000005,"error":0.07917529363614276},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.12693536746000003,"before":0.01791426525000002,"fitted":0.1360527355,"error":0.638791832015138},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.05924454300000001,"before":0.004372735109375002,"fitted":0.04716844286666667,"error":0.017220775258197936},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.10186538922139306,"before":0.005693623949234377,"fitted":0.07243196876817613,"error":0.07815846781427668},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.2759152980000001,"before":0.008892142566666669,"fitted":0.16359533223333342,"error":0.08270197158980049},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.46134198175,"before":0.03083534285000001,"fitted":0.3039402384999997,"error":0.39717236897242314},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.035824360409090907,"before":0.010234328288461537,"fitted":0.04373007330065358,"error":0.008147090196613561},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.05337889013413134,"before":0.011023293996611986,"fitted":0.05544821406419781,"error":0.07908711983956063},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.11308018310000002,"before":0.014519103524242422,"fitted":0.1073923301615385,"error":0.07009508181436488},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.2252393670700003,"before":0.051502120030000036,"fitted":0.20094265159692293,"error":0.6030767275173642},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.02410086325,"before":0.004076748150000002,"fitted":0.0239796215,"error":0.018209399414099638},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.034826979041860474,"before":0.005285090920395278,"fitted":0.0359836863973592,"error":0.08215899097316309},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.0711720955,"before":0.007551384699999999,"fitted":0.06823280611250003,"error":0.08670790617773037},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.17907056584999997,"before":0.031232490950000004,"fitted":0.2246731361099999,"error":0.4128780319852099},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.15370376516666664,"before":0.016778896384615376,"fitted":0.183042047875,"error":0.034765558602271346},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.2248521813971859,"before":0.02439157948997068,"fitted":0.2352565606670081,"error":0.06978088420047975},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.4507446915,"before":0.04909648657647058,"fitted":0.5008126070000001,"error":0.07859611960933126},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.55921868734375,"before":0.11553210296000005,"fitted":0.744964314226667,"error":0.1776859128977355},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.2416844815521026,"before":0.40727027471428573,"fitted":1.0533664189285714,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 18 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=usual-leader}, measured 84.7 ms and simulated 139 ms",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-01","kafkasim":"0.0.0-dev","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.006677796327211993},"kafka":"4.3.1","base":"container","seed":4615,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"7edbc57d8dc2164c0c8e24410d0fb4e8788e9c0cedd46d85d8cab9942f22c43e"}]}}
