package rabbittest

import "testing"

func TestPortsStayClaimedWhileNoNodeListens(t *testing.T) {
	block, err := claimPorts()
	if err != nil {
		t.Fatal(err)
	}
	defer block.release()

	if again, err := claimBlock(block.port - 1); err == nil {
		again.release()
		t.Errorf("port %d was given out twice", again.port)
	}
}
