package main

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/shellword"
)

// decodeArgs replaces the encoded values of an offered command with their text. That text may be a publisher's, such
// as a queue named --yes, so it never becomes a flag.
func decodeArgs(args []string) []string {
	var decoded []string
	previous := ""
	for _, arg := range args {
		flag, value, joined := strings.Cut(arg, "=")
		if !joined || !strings.HasPrefix(flag, "-") {
			flag = previous
			value = arg
			joined = false
		}
		previous = arg

		text, encoded := shellword.Decode(value)
		name, long := strings.CutPrefix(flag, "--")
		switch {
		case !encoded, isSecretFlag(name):
			decoded = append(decoded, arg)
		case joined:
			decoded = append(decoded, flag+"="+text)
		case !strings.HasPrefix(text, "-"):
			decoded = append(decoded, text)
		case flag == "-q":
			decoded[len(decoded)-1] = "--q=" + text
		case flag == "-o":
			decoded[len(decoded)-1] = "--out=" + text
		case long && name != "" && !strings.Contains(name, "="):
			decoded[len(decoded)-1] = flag + "=" + text
		default:
			decoded = append(decoded, arg)
		}
	}
	return decoded
}
