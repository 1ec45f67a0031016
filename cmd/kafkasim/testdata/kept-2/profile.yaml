# Hardware profile calibrated by kafkasim 0.2.0 on 2027-01-05, from healthy runs only.
# AMD EPYC, 2 cores, 23.5 GiB, 7.3.0-fc-v793, linux/amd64
# Kafka 4.3.1
# Values that were not fitted come from container. Factors give two-sided 95 % intervals.
# Warning: the measurements do not determine client_delay, so its value comes mostly from the profile container.
# Warning: the measurements do not determine client_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine client_cpu, so its value comes mostly from the profile container.
# Warning: the measurements do not determine replica_delay, so its value comes mostly from the profile container.
# Warning: the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt, so its value comes mostly from the profile container.
# Warning: the measurements do not determine rtt_spread, so its value comes mostly from the profile container.
cores: 2                       # of the machine
cpu_shared: true
speed: 1
network: 1000 MB/s
network_shared: true
rtt_same_rack: 0.08 ms         # fitted, within a factor of 2.51, not determined by the data
rtt_same_rack_p99: 0.16 ms     # fitted, within a factor of 2.51, not determined by the data
rtt_cross_rack: 0.08 ms        # fitted, within a factor of 2.51, not determined by the data
rtt_cross_rack_p99: 0.16 ms    # fitted, within a factor of 2.51, not determined by the data
disk_write: 800 MB/s
disk_read: 1500 MB/s
disk_shared: true
disk_seek: 0.1 ms
fsync: 1 ms
fsync_p99: 10 ms
cpu_per_mb: 9.938578 ms        # fitted, within a factor of 1.07
cpu_per_request: 0.357195 ms   # fitted, within a factor of 1.10
cpu_idle: 0.05
wakeup: 0.057782 ms            # fitted, within a factor of 2.17
wakeup_p99: 0.484633 ms        # fitted, within a factor of 1.49
client_delay: 0.05 ms          # fitted, within a factor of 8.61, not determined by the data
client_delay_p99: 0.3 ms       # fitted, within a factor of 2.51, not determined by the data
client_cpu: 0.1 ms             # fitted, within a factor of 8.61, not determined by the data
replica_delay: 0.2 ms          # fitted, within a factor of 8.61, not determined by the data
replica_delay_p99: 1 ms        # fitted, within a factor of 2.51, not determined by the data
metadata_apply: 25 ms
metadata_apply_p99: 75 ms
page_cache: 1 GiB
recovery_rate: 250 MB/s
clean_load: 2.305946699 s      # measured 3 times, within a factor of 1.06
clean_load_p99: 2.5763253649999998 s # measured 3 times, within a factor of 2.66
price_per_hour: 0
calibration: |
  {"format": 2,
  "parameters": [
   {"name":"cpu_per_request","before":120000.00000000006,"after":357194.98323027615,"deviation":0.049815429167054184,"source":"fitted","identified":true},
   {"name":"cpu_per_mb","before":10000000.000000006,"after":9938578.210779566,"deviation":0.035674548837694296,"source":"fitted","identified":true},
   {"name":"wakeup","before":50000.00000000001,"after":57782.098731450176,"deviation":0.3956420358966276,"source":"fitted","identified":true},
   {"name":"wakeup_spread","before":0.9897853707470159,"after":0.9141864137212639,"deviation":0.20247588960521085,"source":"fitted","identified":true},
   {"name":"client_delay","before":50000.00000000001,"after":49999.999999942185,"deviation":1.0986122886681096,"source":"fitted","identified":false},
   {"name":"client_delay_spread","before":0.7702027238582286,"after":0.7702027238608501,"deviation":0.47000362924573563,"source":"fitted","identified":false},
   {"name":"client_cpu","before":100000.00000000001,"after":100000.00000017232,"deviation":1.0986122886681096,"source":"fitted","identified":false},
   {"name":"replica_delay","before":200000.00000000003,"after":200000.00000053758,"deviation":1.0986122886681096,"source":"fitted","identified":false},
   {"name":"replica_delay_spread","before":0.6918302848827697,"after":0.6918302848891453,"deviation":0.47000362924573563,"source":"fitted","identified":false},
   {"name":"rtt","before":79999.99999999996,"after":79999.99999988954,"deviation":0.47000362924573563,"source":"fitted","identified":false},
   {"name":"rtt_spread","before":0.2979550858642462,"after":0.297955085861149,"deviation":0.47000362924573563,"source":"fitted","identified":false},
   {"name":"clean_load","before":3000000000.0000014,"after":2305946699,"deviation":0.027516280417416394,"source":"read","readings":3,"identified":true},
   {"name":"clean_load_spread","before":0.36421803885910514,"after":0.04765959565322647,"deviation":0.5,"source":"read","readings":3,"identified":true}
  ],
  "covariance": [
   [0.0024815769830977925,-0.0006293322725127783,-0.01577872283220369,0.006349349347826163,0,0,0,0,0,0,-0,0,0],
   [-0.0006293322725127783,0.0012726734347730355,0.0007899682853119795,-0.0006393471388218441,0,0,0,0,0,0,-0,0,0],
   [-0.01577872283220369,0.0007899682853119795,0.15653262056842837,-0.07079291526226202,0,0,0,0,0,0,-0,0,0],
   [0.006349349347826163,-0.0006393471388218441,-0.07079291526226202,0.04099648587142153,0,0,0,0,0,0,-0,0,0],
   [0,0,0,0,1.2069489608125816,0,0,0,0,0,-0,0,0],
   [0,0,0,0,0,0.22090341150416293,0,0,0,0,-0,0,0],
   [0,0,0,0,0,0,1.2069489608125816,0,0,0,-0,0,0],
   [0,0,0,0,0,0,0,1.2069489608125816,0,0,-0,0,0],
   [0,0,0,0,0,0,0,0,0.22090341150416293,0,-0,0,0],
   [0,0,0,0,0,0,0,0,0,0.22090341150416293,-0,0,0],
   [-0,-0,-0,-0,-0,-0,-0,-0,-0,-0,0.22090341150416293,0,0],
   [0,0,0,0,0,0,0,0,0,0,0,0.000757145688009893,0],
   [0,0,0,0,0,0,0,0,0,0,0,0,0.25]
  ],
  "points": [
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p50","measured":0.0004078930000000001,"before":0.00017132737499999992,"fitted":0.00041480525000000005,"error":0.010116676115466289},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"mean","measured":0.00043895010999999985,"before":0.00020566710944444448,"fitted":0.000442744845,"error":0.035571404232030375},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p90","measured":0.0005611509999999999,"before":0.0003064317500000003,"fitted":0.0005396474999999998,"error":0.04551197655833532},
   {"scenario":"calibration","metric":"produce.latency{producer=light-leader}","statistic":"p99","measured":0.000866303,"before":0.000638975,"fitted":0.0008007670000000003,"error":0.20474511456186842},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p50","measured":0.0012764153749999997,"before":0.0007899987419354836,"fitted":0.0012702790845070418,"error":0.0026414246133236864},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"mean","measured":0.0013070871866666667,"before":0.0008198586711111112,"fitted":0.001298023784166667,"error":0.0045465379672326445},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p90","measured":0.0014008309999999993,"before":0.0009134069999999999,"fitted":0.0013893630000000004,"error":0.016506354039888586},
   {"scenario":"calibration","metric":"produce.latency{producer=light-all}","statistic":"p99","measured":0.001720319,"before":0.0012165109999999998,"fitted":0.0017039350000000004,"error":0.1031487790019917},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p50","measured":0.002132260285714286,"before":0.0014108155624999999,"fitted":0.0021237757499999997,"error":0.0032881596845637235},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"mean","measured":0.0021550587933333344,"before":0.0014403625005555557,"fitted":0.0021513507770833332,"error":0.0033432191019070376},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p90","measured":0.002244607,"before":0.0015459469999999998,"fitted":0.0022477583846153854,"error":0.009316743895912501},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-leader}","statistic":"p99","measured":0.002433022999999999,"before":0.0017858550000000007,"fitted":0.002531326999999999,"error":0.026398266857146198},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p50","measured":0.00190779,"before":0.0016689333636363633,"fitted":0.0019060457462686568,"error":0.0027500708274955043},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"mean","measured":0.0019443175766666672,"before":0.001699643362777778,"fitted":0.0019350943175000005,"error":0.003283517618944405},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p90","measured":0.0020213754999999995,"before":0.0017995089999999997,"fitted":0.0020316150000000005,"error":0.011622200889522968},
   {"scenario":"calibration","metric":"produce.latency{producer=steady-all}","statistic":"p99","measured":0.002375678999999999,"before":0.0020807670000000003,"fitted":0.0023478265999999992,"error":0.0491171180632617},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p50","measured":0.0007667707999999997,"before":0.00028927950000000004,"fitted":0.000770748289473684,"error":0.006259005446490782},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"mean","measured":0.0008023619733333334,"before":0.0003216459527777776,"fitted":0.0007995103325000002,"error":0.007313204233704439},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p90","measured":0.0009205754999999996,"before":0.0004198389999999998,"fitted":0.0008921081999999997,"error":0.02531662422077547},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-leader}","statistic":"p99","measured":0.0011837430000000001,"before":0.0007127030000000002,"fitted":0.0011755509999999995,"error":0.10240148653254558},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p50","measured":0.001623740210526316,"before":0.0009076252352941174,"fitted":0.0016269420675675678,"error":0.004556357116845948},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"mean","measured":0.0016549235066666659,"before":0.0009418021399999999,"fitted":0.0016592564262500004,"error":0.0030611647103914712},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p90","measured":0.001740799,"before":0.0010379938333333336,"fitted":0.001758719625,"error":0.013795810307586802},
   {"scenario":"calibration","metric":"produce.latency{producer=busy-all}","statistic":"p99","measured":0.0019742710000000005,"before":0.0013352950000000004,"fitted":0.002097151,"error":0.041771173146030016},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p50","measured":0.0014100477500000005,"before":0.001171576441176471,"fitted":0.0014080594705882354,"error":0.004377807949172377},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"mean","measured":0.0014353008466666671,"before":0.001203056015555555,"fitted":0.0014370352524999993,"error":0.006689382672239833},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p90","measured":0.0015237109999999996,"before":0.0012984310000000005,"fitted":0.0015280809999999997,"error":0.018810217632052095},
   {"scenario":"calibration","metric":"produce.latency{producer=large-leader}","statistic":"p99","measured":0.001777663,"before":0.0016711670000000007,"fitted":0.0018472950000000008,"error":0.08082224973620734},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p50","measured":0.0022685004166666657,"before":0.001791241166666667,"fitted":0.002264550385245901,"error":0.0016559363884745962},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"mean","measured":0.0023063145666666666,"before":0.0018268050850000002,"fitted":0.0022960524224999996,"error":0.002199614654703402},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p90","measured":0.0023961595,"before":0.0019302397499999996,"fitted":0.0024020762222222228,"error":0.007455231714824241},
   {"scenario":"calibration","metric":"produce.latency{producer=large-all}","statistic":"p99","measured":0.0026869750000000003,"before":0.0022773750000000003,"fitted":0.002719743,"error":0.03356438104057876},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p50","measured":0.0011253752500000002,"before":0.0004102820000000001,"fitted":0.001129296463414634,"error":0.009324724862666068},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"mean","measured":0.0011587775633333333,"before":0.0004423739955555555,"fitted":0.0011587555849999999,"error":0.010164442225943674},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p90","measured":0.0012574709999999998,"before":0.0005461326666666666,"fitted":0.0012582398125,"error":0.02312028654594408},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-leader}","statistic":"p99","measured":0.0016302070000000003,"before":0.000815103,"fitted":0.0015619409999999999,"error":0.05732583618705595},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p50","measured":0.0009064441999999997,"before":0.0006711783103448278,"fitted":0.0009117239111111111,"error":0.005405912559281909},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"mean","measured":0.0009401007299999996,"before":0.0007038225433333332,"fitted":0.0009408513145833337,"error":0.005846631123782927},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p90","measured":0.0010239990000000003,"before":0.0008015868,"fitted":0.001029688111111111,"error":0.0171769884799921},
   {"scenario":"calibration","metric":"produce.latency{producer=usual-all}","statistic":"p99","measured":0.001425407,"before":0.0010936310000000003,"fitted":0.0013475829999999999,"error":0.054578931865108433},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p50","measured":0.0017681060000000006,"before":0.0012894032857142857,"fitted":0.0017660059999999997,"error":0.0050636604617854625},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"mean","measured":0.0018075059166666658,"before":0.001319902036666667,"fitted":0.0017949475766666674,"error":0.004332254289814201},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p90","measured":0.0019032739999999997,"before":0.0014113639999999996,"fitted":0.001895992,"error":0.01730343381240497},
   {"scenario":"calibration","metric":"delivery.latency{topic=light}","statistic":"p99","measured":0.002375678999999999,"before":0.001720319,"fitted":0.0021708789999999993,"error":0.05912892935058823},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p50","measured":0.0026350926666666667,"before":0.0019085569565217386,"fitted":0.0026200000405405405,"error":0.0017744905439009131},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"mean","measured":0.0026718071233333327,"before":0.0019393603888888883,"fitted":0.002650905845833334,"error":0.0023918467496954663},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p90","measured":0.002772991500000001,"before":0.002029009090909092,"fitted":0.0027521209523809517,"error":0.00938360945272978},
   {"scenario":"calibration","metric":"delivery.latency{topic=steady}","statistic":"p99","measured":0.0031211510000000013,"before":0.002375678999999999,"fitted":0.0030801910000000004,"error":0.049621073870471114},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p50","measured":0.0004106229999999998,"before":0.00016967639999999987,"fitted":0.00041597133333333316,"error":0.009570373430191731},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"mean","measured":0.00045110636333333326,"before":0.00019996814500000006,"fitted":0.00044513968999999984,"error":0.02333504764347654},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p90","measured":0.0005631989999999998,"before":0.00029030349999999996,"fitted":0.0005505016000000001,"error":0.041637841305443984},
   {"scenario":"calibration","metric":"delivery.latency{topic=busy}","statistic":"p99","measured":0.0009502709999999998,"before":0.0006205429999999999,"fitted":0.0008321703333333335,"error":0.18115383283874686},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p50","measured":0.0012705789999999998,"before":0.0007884789999999999,"fitted":0.0012684631139240512,"error":0.0017825448811374042},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"mean","measured":0.0013030742933333333,"before":0.0008192050688888891,"fitted":0.0012995073658333336,"error":0.0072654781149005},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p90","measured":0.0014103890000000006,"before":0.0009089015999999999,"fitted":0.0014031720000000005,"error":0.012422668549379179},
   {"scenario":"calibration","metric":"delivery.latency{topic=large}","statistic":"p99","measured":0.0016261110000000004,"before":0.0011973969999999996,"fitted":0.0017100794999999995,"error":0.08657436652549504},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p50","measured":0.0021293729333333334,"before":0.0014097180677966094,"fitted":0.0021257252080000002,"error":0.0021575839804273862},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"mean","measured":0.00215481447,"before":0.0014420073633333332,"fitted":0.0021545013808333333,"error":0.0034269154512195166},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p90","measured":0.0022323195,"before":0.00153873,"fitted":0.0022494481363636368,"error":0.008249677435878565},
   {"scenario":"calibration","metric":"delivery.latency{topic=usual}","statistic":"p99","measured":0.0025477110000000002,"before":0.0018718710000000002,"fitted":0.002580478999999999,"error":0.03154323466128201}
  ],
  "warnings": [
   "the measurements do not determine client_delay, so its value comes mostly from the profile container",
   "the measurements do not determine client_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine client_cpu, so its value comes mostly from the profile container",
   "the measurements do not determine replica_delay, so its value comes mostly from the profile container",
   "the measurements do not determine replica_delay_spread, so its value comes mostly from the profile container",
   "the measurements do not determine rtt, so its value comes mostly from the profile container",
   "the measurements do not determine rtt_spread, so its value comes mostly from the profile container"
  ],
  "life_spread": 0.1,
  "provenance": {"date":"2027-01-05","kafkasim":"0.2.0","machine":{"processor":"AMD EPYC","cores":2,"memory":"23.5 GiB","kernel":"7.3.0-fc-v793","system":"linux/amd64","busy":0.05},"kafka":"4.3.1","base":"container","seed":1,"simulations":169,"runs":[{"scenario":"calibration","spec_sha256":"30830c89b5c095e0ddbc4dc3634a68419e903a13c9673459987d9acc4a36f01d","revision":2,"repetitions":1,"sha256":"e1327d39551c6dad0d527e85d4704f219691c1ea5beec303d0dccbc927fe71ad"}]}}
