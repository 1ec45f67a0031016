# Hardware profile calibrated by kafkasim 0.0.0-dev on 2027-01-03, from healthy runs only.
# Intel(R) Xeon(R) Processor @ 2.00GHz, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the fit is poor: 25 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=light-leader}, measured 18 ms and simulated 87.7 ms.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.174755 ms     # fitted, within a factor of 1.68, not determined by the data
rtt_same_rack_p99: 0.339558 ms # fitted, within a factor of 1.72, not determined by the data
rtt_cross_rack: 0.174755 ms    # fitted, within a factor of 1.68, not determined by the data
rtt_cross_rack_p99: 0.339558 ms # fitted, within a factor of 1.72, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 9.42913 ms         # fitted, within a factor of 1.46
cpu_per_request: 0.591681 ms   # fitted, within a factor of 1.15
cpu_idle: 0.06075194914514021  # measured 3 times, within a factor of 1.15
cpu_other: 0.07751329444351855 # measured once, within a factor of 1.80
wakeup: 0.040201 ms            # fitted, within a factor of 1.58
wakeup_p99: 7.842612 ms        # fitted, within a factor of 1.10
client_delay: 0.039663 ms      # fitted, within a factor of 1.54
client_delay_p99: 0.478924 ms  # fitted, within a factor of 1.54
client_cpu: 1.401169 ms        # measured 8 times, within a factor of 1.36
java_client_cpu: 1.874261 ms   # measured 4 times, within a factor of 1.04
replica_delay: 1.535782 ms     # fitted, within a factor of 1.35
replica_delay_p99: 29.020807 ms # fitted, within a factor of 1.19
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
gc_every: 542.65861 ms         # measured 70 times, within a factor of 1.03
gc_every_p99: 761.340868 ms    # measured 70 times, within a factor of 1.18
gc_pause: 27.195023 ms         # measured 70 times, within a factor of 1.10
gc_pause_p99: 72.152299 ms     # measured 70 times, within a factor of 1.18
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 3.15518335 s       # measured 3 times, within a factor of 1.05
clean_load_p99: 3.485855668 s  # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":591680.8112610921,"deviation":0.07147346806365706,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":9429130.23237977,"deviation":0.191951057070795,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":40200.51506687944,"deviation":0.23417487153519284,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":2.266830104826164,"deviation":0.04675839083585531,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":39662.87547487779,"deviation":0.22025346961469552,"source":"fitted","identified":true},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":1.070830023617983,"deviation":0.2218575018016293,"source":"fitted","identified":true},
   {"name":"replica_delay","before":200000.00000000003,"after":1535781.5613805652,"deviation":0.15454438801500703,"source":"fitted","identified":true},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":1.2633421690533755,"deviation":0.08802677548883245,"source":"fitted","identified":true},
   {"name":"rtt","before":79999.99999999996,"after":174754.6506107708,"deviation":0.26501007020985146,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.2855382233829959,"deviation":0.27598978408508945,"source":"fitted","identified":false},
   {"name":"cpu_idle","before":0.05,"after":0.06075194914514021,"deviation":0.07039696899486907,"source":"read","readings":3,"identified":true},
   {"name":"client_cpu","before":100000.00000000001,"after":1401168.9999999995,"deviation":0.15668219674077713,"source":"read","readings":8,"identified":true},
   {"name":"java_client_cpu","before":0,"after":1874261.0000000002,"deviation":0.019780166560146042,"source":"read","readings":4,"identified":true},
   {"name":"cpu_other","before":0,"after":0.07751329444351855,"deviation":0.3,"source":"read","readings":1,"identified":true},
   {"name":"clean_load","before":3000000000.0000014,"after":3155183350.000003,"deviation":0.02473522213629308,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.04284266150219316,"deviation":0.5,"source":"read","readings":3,"identified":true},
   {"name":"gc_every","before":0,"after":542658610,"deviation":0.017396595295709343,"source":"read","readings":70,"identified":true},
   {"name":"gc_every_spread","before":0,"after":0.14555035863847737,"deviation":0.08512565307587486,"source":"read","readings":70,"identified":true},
   {"name":"gc_pause","before":0,"after":27195023.000000007,"deviation":0.050131734543761734,"source":"read","readings":70,"identified":true},
   {"name":"gc_pause_spread","before":0,"after":0.41943218430653895,"deviation":0.08512565307587486,"source":"read","readings":70,"identified":true}
  ],
  "covariance": [
   [0.005108456637046606,-0.0022920873147891725,0.001236143205004355,-0.00024379266288250204,-0.0024898832676804625,-0.005582351544520771,-0.000890959312761044,-0.0007614595844604015,-0.002251677335618551,0.0004109728787362719,0,0,0,0,0,0,0,0,0,0],
   [-0.0022920873147891725,0.036845208310595595,0.013809957499659091,-0.000839970711587977,0.004852578490407302,0.024880123715439594,0.00020522041360694025,-0.003936805012580288,0.01347804310262948,0.019262387837352114,0,0,0,0,0,0,0,0,0,0],
   [0.001236143205004355,0.013809957499659091,0.05483787045852408,-0.007329845144190423,-0.007933224494722037,0.008650624638961223,0.0013162879166012794,-0.00878859052460654,-0.024790829775904463,0.03316870770030999,0,0,0,0,0,0,0,0,0,0],
   [-0.00024379266288250204,-0.000839970711587977,-0.007329845144190423,0.0021863471135585982,-0.0006609135003147927,-0.0030676344826150686,0.0006281143613473716,-0.00025017596714986724,0.006989318628250378,-0.00003543906320911724,0,0,0,0,0,0,0,0,0,0],
   [-0.0024898832676804625,0.004852578490407302,-0.007933224494722037,-0.0006609135003147927,0.048511590877311606,0.00658235610592534,0.004361379719914789,0.005047905768459179,0.01625697938259533,-0.0168568693134597,0,0,0,0,0,0,0,0,0,0],
   [-0.005582351544520771,0.024880123715439594,0.008650624638961223,-0.0030676344826150686,0.00658235610592534,0.04922075110565995,-0.011209291457148107,0.004711799143203355,0.010500183751243897,0.00030442967234408155,0,0,0,0,0,0,0,0,0,0],
   [-0.000890959312761044,0.00020522041360694025,0.0013162879166012794,0.0006281143613473716,0.004361379719914789,-0.011209291457148107,0.023883967866933045,-0.007934523386783899,0.009883761232946882,0.00016710068535253066,0,0,0,0,0,0,0,0,0,0],
   [-0.0007614595844604015,-0.003936805012580288,-0.00878859052460654,-0.00025017596714986724,0.005047905768459179,0.004711799143203355,-0.007934523386783899,0.007748713202961313,0.00017792379318373147,-0.00806579038483129,0,0,0,0,0,0,0,0,0,0],
   [-0.002251677335618551,0.01347804310262948,-0.024790829775904463,0.006989318628250378,0.01625697938259533,0.010500183751243897,0.009883761232946882,0.00017792379318373147,0.07023033731263041,-0.0036100741195716525,0,0,0,0,0,0,0,0,0,0],
   [0.0004109728787362719,0.019262387837352114,0.03316870770030999,-0.00003543906320911724,-0.0168568693134597,0.00030442967234408155,0.00016710068535253066,-0.00806579038483129,-0.0036100741195716525,0.0761703609193343,0,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0.004955733243664557,0,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.02454931077551559,0,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.00039125498914711974,0,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0.09,0,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0006118312141317632,0,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.25,0,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.00030264152788269646,0,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007246376811594203,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.0025131908083661936,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0.007246376811594203]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0026910715,"before":0.0015308792499999996,"fitted":0.003038548416666667,"error":0.017686393857511487},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.003972845476323122,"before":0.00180798129947793,"fitted":0.006435463371047083,"error":0.020987032200699383},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.007800422300000002,"before":0.002360115100000001,"fitted":0.008657305400000002,"error":0.048215373742007885},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.018049269349999994,"before":0.005651905594999998,"fitted":0.08769765321999998,"error":0.13144128101015823},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.010059775000000003,"before":0.0028964565714285715,"fitted":0.014536703375000003,"error":0.019988110084326518},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.014528391539325837,"before":0.003541282883301709,"fitted":0.024771397116837277,"error":0.06386290833036778},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.029995826499999993,"before":0.0042849616000000005,"fitted":0.052933426350000014,"error":0.06243405755964974},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.053272903239999995,"before":0.022080388200000006,"fitted":0.16655056829000003,"error":0.1950165136632024},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.004765012499999999,"before":0.0017495038749999997,"fitted":0.003600968571428573,"error":0.014502312847433845},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.006735587827938669,"before":0.0022579075710770914,"fitted":0.006533949959791665,"error":0.06531751691564504},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.0132153341,"before":0.00333447164,"fitted":0.01262660233333333,"error":0.04559741305462422},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.03126919155,"before":0.008893890140000003,"fitted":0.050069503,"error":0.14336499971740108},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.034897919750000006,"before":0.0032273057083333323,"fitted":0.028852223750000006,"error":0.021461541801485816},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.05278122897004992,"before":0.004161551674176288,"fitted":0.04111918834477767,"error":0.1488983800771755},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.12160860069999999,"before":0.005421464700000002,"fitted":0.0897843195,"error":0.11449588654050759},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.22543859613,"before":0.026574192149999985,"fitted":0.1691615225499998,"error":0.6108278778829025},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.011201193833333336,"before":0.007839096802631583,"fitted":0.010105161178160923,"error":0.014421721723446754},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.012229087801222546,"before":0.007878760110295474,"fitted":0.011127769442831364,"error":0.021902624548946453},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0196411385,"before":0.012078438138926175,"fitted":0.015806627460000004,"error":0.07099870275587392},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.041735290465,"before":0.013825145970000001,"fitted":0.045760511875000014,"error":0.34952940360939067},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.034471934999999995,"before":0.009182181525641023,"fitted":0.028844206170212765,"error":0.008427538409005725},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.05217562229172229,"before":0.00952637143058666,"fitted":0.04000550968014849,"error":0.028354353190173837},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.1185415166,"before":0.013405420512621363,"fitted":0.0801616926,"error":0.041011252188472395},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.1966394572200002,"before":0.03562012596000003,"fitted":0.1840023678966665,"error":0.19957462362546666},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.002887679500000001,"before":0.0018403836874999995,"fitted":0.003303716285714286,"error":0.01364725602200422},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.00419531082746479,"before":0.0022613805606469,"fitted":0.005469051934819174,"error":0.05959849418536633},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.007939685799999997,"before":0.0032255992500000007,"fitted":0.008998092200000007,"error":0.05774834581373506},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.027994357600000006,"before":0.008195686175,"fitted":0.04616617961999997,"error":0.2443620489602991},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.010485759000000006,"before":0.003155285166666665,"fitted":0.013953705833333338,"error":0.019957936695001014},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.01610445271666667,"before":0.004018919138674035,"fitted":0.020988537216262235,"error":0.07646999443734398},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.033030143000000005,"before":0.005652479000000002,"fitted":0.042690149699999985,"error":0.10927063992046646},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.09489612700000001,"before":0.02293104550000001,"fitted":0.1039427169299999,"error":0.5982618810299635},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.012529078499999999,"before":0.007684693296874999,"fitted":0.009576959734374998,"error":0.007515567228083168},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.014446229128643606,"before":0.007996740493471712,"fitted":0.013600722635585968,"error":0.010874908145179281},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.022534552750000006,"before":0.01005922888333333,"fitted":0.02418127065384616,"error":0.029622028711208316},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.04984274916999999,"before":0.01963786174999998,"fitted":0.07027228665250002,"error":0.11675294203860719},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.1517813755,"before":0.009321777974452553,"fitted":0.15775482035245902,"error":0.007958375445037875},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.15088305492901363,"before":0.010159268774127032,"fitted":0.1583700284267404,"error":0.018515865185327426},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.24676925372500005,"before":0.012309596431818176,"fitted":0.25036390346875,"error":0.03281011237930597},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.32812389625,"before":0.0356401142875,"fitted":0.34186199037499965,"error":0.13526673650636795},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.009901397166666664,"before":0.002933666795454544,"fitted":0.014077496277777782,"error":0.009643298390642499},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.013777777195804197,"before":0.0034973109572953727,"fitted":0.02304633035252685,"error":0.03898873714386102},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.029305514499999998,"before":0.004211711937499999,"fitted":0.04801822685000001,"error":0.06003004967393585},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.053850930350000006,"before":0.020896152750000025,"fitted":0.15425077227,"error":0.37369027876934846},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.025919487500000005,"before":0.003238805706896553,"fitted":0.022094568590909094,"error":0.011441895003670812},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.039334439789562296,"before":0.004199586077958108,"fitted":0.03334667898515828,"error":0.13580730909993893},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.0931135486,"before":0.0055850999125,"fitted":0.07374438368750001,"error":0.07794759270870066},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.21502099443999997,"before":0.025426000949999993,"fitted":0.1549533178499999,"error":0.5310158157483725},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.027820031500000002,"before":0.00946474813175676,"fitted":0.025081897076530614,"error":0.010458152331401599},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.04090289223061385,"before":0.00979873627839718,"fitted":0.03485799231280011,"error":0.030735102216441667},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.08859942814000002,"before":0.013627069879901962,"fitted":0.06810840855000001,"error":0.04721272632424448},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.17706385335749994,"before":0.03566937220714281,"fitted":0.16900371216300028,"error":0.2131391335996415},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.010911742999999995,"before":0.003380163147058825,"fitted":0.014059292388888886,"error":0.008037936905609118},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.015198935787671234,"before":0.004279814996998636,"fitted":0.020510168611381427,"error":0.07349900405380391},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.031693209,"before":0.0055656440999999985,"fitted":0.041068134075,"error":0.05661896997723962},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.07685013487999998,"before":0.02531983324999999,"fitted":0.09980608438999988,"error":0.39882221009305513},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.061997054999999995,"before":0.010220740701754384,"fitted":0.067487516,"error":0.014083498475854961},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.0967036488692954,"before":0.012258026856056058,"fitted":0.10102010949942161,"error":0.02784446275787624},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.21429398113333337,"before":0.018793309552631584,"fitted":0.21510864447179492,"error":0.039999898064603544},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.30777802700000007,"before":0.04205576105999999,"fitted":0.3141757386,"error":0.11360755624191908},
   {"scenario":"calibration","metric":"processors in use","statistic":"mean","measured":1.158865555184945,"before":0.39195663785714285,"fitted":0.8425636151714285,"error":0.02}
  ],
  "warnings": [
   "the fit is poor: 25 of 61 values are more than 25 % off; the worst is the p99 of produce.latency{producer=light-leader}, measured 18 ms and simulated 87.7 ms",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-03","kafkasim":"0.0.0-dev","machine":{"processor":"Intel(R) Xeon(R) Processor @ 2.00GHz","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.025041736227045086},"kafka":"4.3.1","base":"container","seed":4226,"simulations":167,"runs":[{"scenario":"calibration","spec_sha256":"a90bf8545ec2a2183b6781d968befa227c2949954881f2d7efa77e3082affb60","repetitions":1,"sha256":"8539736aac9c548daaa3cfc2d975163a6fccd0fe75358aac60bb17cce6114c24"}]}}
