package timerslack

/*
#include <sys/prctl.h>

// Threads inherit the slack, and the runtime starts its monitor before any Go code runs. So this cannot be an init function.
__attribute__((constructor)) static void raise_timer_slack(void) {
	if (prctl(PR_GET_TIMERSLACK, 0, 0, 0, 0) == 50000) {
		prctl(PR_SET_TIMERSLACK, 300000, 0, 0, 0);
	}
}
*/
import "C"
