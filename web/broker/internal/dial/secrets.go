package dial

import (
	"net/url"
	"strings"
)

// Mask takes secrets out of text that others have written, such as a broker's reply. What this package
// writes itself never holds one.
func (d *Dialer) Mask(text string) string {
	if c := d.latest.Load(); c != nil {
		text = masked(masked(text, secretForms(c.username, c.password)), loginSecrets(c.management))
	}
	return masked(text, d.secrets)
}

// loginSecrets lists the forms of the password in a login, which may be nil.
func loginSecrets(login *url.Userinfo) []string {
	password, _ := login.Password()
	return secretForms(login.Username(), password)
}

func masked(text string, secrets []string) string {
	for _, secret := range secrets {
		text = strings.ReplaceAll(text, secret, "***")
	}
	return text
}

// secretForms lists a password as it is and percent-encoded. A password that is also the user name,
// like guest, or of three characters or less is not worth the garbled words.
func secretForms(username string, passwords ...string) []string {
	var forms []string
	for _, p := range passwords {
		if len(p) > 3 && p != username {
			forms = append(forms, p, url.QueryEscape(p), url.PathEscape(p), url.UserPassword("", p).String()[1:])
		}
	}
	return forms
}
