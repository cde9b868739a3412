// An endpoint on diago and sipgo, with their defaults. ../../README.md has its arguments and commands.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"log/slog"
	"os"
	"strconv"
	"time"

	"github.com/emiago/diago"
	"github.com/emiago/sipgo"
	"github.com/emiago/sipgo/sip"
)

type session interface {
	Context() context.Context
	Hangup(context.Context) error
	Hold(context.Context) error
	Unhold(context.Context) error
}

var commands = make(chan string)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// talk returns when either side has hung up.
func talk(call session) {
	fmt.Println("@up")
	defer fmt.Println("@ended")
	for {
		select {
		case command := <-commands:
			actions := map[string]func(context.Context) error{"bye": call.Hangup, "hold": call.Hold, "resume": call.Unhold}
			log.Println(command, actions[command](context.Background()))
			if command == "bye" {
				return
			}
		case <-call.Context().Done():
			return
		}
	}
}

func answer(call *diago.DialogServerSession) {
	_, err := call.Answer(diago.AnswerOptions{})
	check(err)
	talk(call)
}

// stayRegistered starts again after an error, which the library leaves to the application.
func stayRegistered(phone *diago.Diago, uri sip.Uri, options diago.RegisterOptions) {
	options.OnRegistered = func() { fmt.Println("@registered") }
	for {
		log.Println("not registered:", phone.Register(context.Background(), uri, options))
		time.Sleep(time.Second)
	}
}

func main() {
	host, transport, server, user, password := os.Args[1], os.Args[3], os.Args[4], os.Args[5], os.Args[6]
	port, err := strconv.Atoi(os.Args[2])
	check(err)
	expiry, err := time.ParseDuration(os.Args[7] + "s")
	check(err)
	var uri sip.Uri
	check(sip.ParseUri("sip:"+user+"@"+server+";transport="+transport, &uri))
	sip.SIPDebug = true
	slog.SetLogLoggerLevel(slog.LevelDebug)

	agent, err := sipgo.NewUA(sipgo.WithUserAgent(user), sipgo.WithUserAgentHostname(host))
	check(err)
	phone := diago.NewDiago(agent, diago.WithTransport(diago.Transport{Transport: transport, BindHost: host, BindPort: port}))
	check(phone.ServeBackground(context.Background(), answer))
	if expiry > 0 {
		go stayRegistered(phone, uri, diago.RegisterOptions{Username: user, Password: password, Expiry: expiry})
	}
	fmt.Println("@ready")

	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch input.Text() {
		case "call":
			options := diago.InviteOptions{Transport: transport, Username: user, Password: password}
			call, _, err := phone.Invite(context.Background(), uri, options)
			check(err)
			go talk(call)
		case "bye", "hold", "resume":
			commands <- input.Text()
		}
	}
}
