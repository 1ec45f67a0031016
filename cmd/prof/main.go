package main
import ("context";"fmt";"os";"runtime/pprof";"time";"path/filepath"
"github.com/kafkasim/kafkasim/models";"github.com/kafkasim/kafkasim/scenarios")
func main(){
 src,_:=os.ReadFile(os.Args[1]); var files []scenarios.File
 for _,n:=range []string{"traffic.csv","failures.csv"}{ b,_:=os.ReadFile(filepath.Join("/tmp/y",n)); files=append(files,scenarios.File{Name:n,Text:string(b)})}
 spec,p:=scenarios.ParseFiles("y.yaml",src,nil,scenarios.ReadFiles(files)); if len(p)>0{panic(fmt.Sprint(p))}
 f,_:=os.Create("/tmp/y/cpu.prof"); pprof.StartCPUProfile(f); defer pprof.StopCPUProfile()
 d,_:=time.ParseDuration(os.Args[2]); ctx,c:=context.WithTimeout(context.Background(),d); defer c()
 t0:=time.Now(); last:=""
 _,err:=models.Simulate(ctx,spec,models.Options{Workers:1,Prices:func(w string,a,b int){ if w!=last||b==0{fmt.Printf("%.1f %s %d\n",time.Since(t0).Seconds(),w,b); last=w}}})
 fmt.Println(err,time.Since(t0))
}
