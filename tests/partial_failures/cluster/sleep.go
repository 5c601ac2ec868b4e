package cluster

import (
	"log"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// SleepUntil is for short delays that are measured. In an idle process, time.Sleep can be a millisecond late.
func SleepUntil(due time.Time) {
	left := time.Until(due)
	if left <= 0 {
		return
	}
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		log.Panicf("create a timer: %v", err)
	}
	timer := os.NewFile(uintptr(fd), "timerfd")
	defer timer.Close()
	if err = unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(left.Nanoseconds())}, nil); err == nil {
		_, err = timer.Read(make([]byte, 8))
	}
	if err != nil {
		log.Panicf("wait for a timer: %v", err)
	}
}
