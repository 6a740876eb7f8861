package conversation

import (
	"slices"
	"time"
)

// maxOvertaking is how long before its request a reply may be received. They come through different queues or channels.
const maxOvertaking = 250 * time.Millisecond

// pair gives each reply its request. The entries are in the order of receipt.
func pair(entries []*Entry) {
	answered := map[*Entry]bool{}

	for _, reply := range entries {
		reply.IsRequest = reply.replyTo != ""

		candidates := slices.DeleteFunc(slices.Clone(entries), func(request *Entry) bool { return !reply.mayFollow(request) })
		reply.IsReply = len(candidates) > 0 || isDirectReply(reply.key)

		candidates = likeliest(reply, candidates, answered)
		for _, request := range candidates {
			request.mayHaveReply = true
		}
		if reply.Request = only(candidates); reply.Request != nil {
			for _, request := range candidates {
				answered[request] = true
			}
		}
	}
}

// mayFollow reports whether e can be the reply to a request.
func (e *Entry) mayFollow(request *Entry) bool {
	if e == request || !e.mayAnswer(&request.ids) {
		return false
	}

	here, there := e.appearances[0].vhost, request.appearances[0].vhost
	isEarlier := e.live && request.live && request.Message.Received().Sub(e.Message.Received()) > maxOvertaking
	return (here == there || here == "" || there == "") && !isEarlier && !e.repeats(request)
}

// likeliest narrows the requests of one id and one reply_to, as a client sends them that uses a constant id, or that
// counts from 1 again after a restart.
func likeliest(reply *Entry, requests []*Entry, answered map[*Entry]bool) []*Entry {
	prefer := func(is func(request *Entry) bool) {
		if slices.ContainsFunc(requests, is) {
			requests = slices.DeleteFunc(requests, func(request *Entry) bool { return !is(request) })
		}
	}

	prefer(func(request *Entry) bool { return request.correlation == reply.correlation })
	prefer(func(request *Entry) bool { return reply.trace != "" && request.trace == reply.trace })

	// The order of reading says nothing about a backlog.
	if reply.live && !slices.ContainsFunc(requests, func(request *Entry) bool { return !request.live }) {
		prefer(func(request *Entry) bool { return !request.Message.Received().After(reply.Message.Received()) })
		prefer(func(request *Entry) bool { return !answered[request] })
	}
	return requests
}

// only returns the last of the requests if they are all the same message, and else nil.
func only(requests []*Entry) *Entry {
	for i := 1; i < len(requests); i++ {
		if !requests[i].repeats(requests[i-1]) {
			return nil
		}
	}

	if len(requests) == 0 {
		return nil
	}
	return requests[len(requests)-1]
}
