package apex

import (
	"bytes"
	"errors"
	"fmt"

	"apex/api/process"
)

const (
	writeLenMax  = 256 << 10
	outputLenMax = 8 << 20
)

type job struct {
	stdin, stdout, stderr []byte
	isCut                 bool
	done                  func(stdout []byte, err error)
}

var jobs = map[uint64]*job{}

// Run starts a program without a shell, and returns its id for process.Kill.
//
// When the program has exited, done receives its output. If it failed, the error is its standard
// error. A program that writes more than 8 MiB is killed.
func Run(argv []string, directory string, stdin []byte, done func([]byte, error)) (uint64, error) {
	id, err := Value(process.Start(argv, directory, nil))
	if err == nil {
		jobs[id] = &job{stdin: stdin, done: done}
		jobs[id].write(id)
	}
	return id, err
}

func (j *job) write(id uint64) {
	for len(j.stdin) > 0 {
		// A write fails only after the program has exited, which is an event of its own.
		count, _ := Value(process.Write(id, j.stdin[:min(len(j.stdin), writeLenMax)]))
		if count == 0 {
			return
		}
		j.stdin = j.stdin[count:]
	}
	process.CloseStdin(id)
}

func (j *job) collect(id uint64, channel uint32, data []byte) {
	switch {
	case len(j.stdout)+len(j.stderr)+len(data) > outputLenMax:
		j.isCut = true
		process.Kill(id)
	case channel == 1:
		j.stdout = append(j.stdout, data...)
	default:
		j.stderr = append(j.stderr, data...)
	}
}

func (j *job) failure(code int32) error {
	message := bytes.TrimSpace(j.stderr)
	switch {
	case j.isCut:
		return errors.New("the program wrote more than 8 MiB")
	case code == 0:
		return nil
	case len(message) > 0:
		return errors.New(string(message))
	default:
		return fmt.Errorf("the program exited with code %d", code)
	}
}

// handleJob passes an event to its job, and returns whether it has one.
func handleJob(event Event) (isHandled bool) {
	switch event := event.(type) {
	case ChildOutput:
		if job := jobs[event.Process]; job != nil {
			job.collect(event.Process, event.Channel, event.Data)
			return true
		}
	case ChildWritable:
		if job := jobs[event.Process]; job != nil {
			job.write(event.Process)
			return true
		}
	case ChildExited:
		if job := jobs[event.Process]; job != nil {
			delete(jobs, event.Process)
			job.done(job.stdout, job.failure(event.Code))
			return true
		}
	}
	return false
}
