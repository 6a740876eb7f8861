package watch

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// chat is the JSON that one product's incoming webhooks take. Each shows the text as it is: nothing in it
// becomes markup, a link or a mention.
type chat struct {
	name    string
	cuts    bool // its text ends after longestText
	message func(text string) any
}

type object = map[string]any

// StandardFormat is the event itself, as Standard Webhooks has it.
const StandardFormat = "standard"

// longestText is within Discord's limit of 2,000 characters, which is the lowest.
const longestText = 1900

func chats() []chat {
	return []chat{
		// https://docs.slack.dev/messaging/formatting-message-text
		{"slack", false, func(text string) any {
			return object{"text": strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(text), "mrkdwn": false}
		}},
		// https://developers.mattermost.com/integrate/webhooks/incoming/. It refuses a type that is not a post's.
		{"mattermost", true, func(text string) any { return object{"text": codeBlock(text)} }},
		// https://learn.microsoft.com/microsoftteams/platform/webhooks-and-connectors/how-to/add-incoming-webhook
		{"teams", false, func(text string) any {
			var lines []object
			for line := range strings.SplitSeq(text, "\n") { // a TextRun has no Markdown, unlike a TextBlock
				lines = append(lines, object{"type": "RichTextBlock", "inlines": []object{{"type": "TextRun", "text": broken(line)}}})
			}
			return object{"type": "message", "attachments": []object{{
				"contentType": "application/vnd.microsoft.card.adaptive",
				"content":     object{"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2", "body": lines},
			}}}
		}},
		// https://discord.com/developers/docs/resources/webhook#execute-webhook
		{"discord", true, func(text string) any {
			return object{"content": codeBlock(text), "allowed_mentions": object{"parse": []string{}}}
		}},
	}
}

// broken puts a zero-width space after what begins a mention, a link or a code block. Mattermost rewrites
// <!channel> and <url|text> even inside code.
func broken(text string) string {
	return strings.NewReplacer("`", "`\u200b", "@", "@\u200b", "<", "<\u200b", "{{", "{\u200b{").Replace(text)
}

func codeBlock(text string) string { return fmt.Sprintf("```\n%.*s\n```", longestText, broken(text)) }

// fits reports whether a call would show all of text. h may be nil.
func (h *Hook) fits(text string) bool {
	return h == nil || !h.cuts || utf8.RuneCountInString(broken(text)) <= longestText
}

// SetFormat chooses the body of calls: StandardFormat, slack, mattermost, teams or discord.
func (h *Hook) SetFormat(name string) error {
	h.chat = nil
	h.cuts = false
	for _, c := range chats() {
		if c.name == name {
			h.chat = c.message
			h.cuts = c.cuts
		}
	}
	if h.chat == nil && name != StandardFormat {
		return fmt.Errorf("%q is not a format of webhooks", name)
	}
	return nil
}
