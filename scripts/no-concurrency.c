// A stand-in for Swift's concurrency library, for the release build alone (scripts/static-libraries).
//
// Strom has threads and event loops, and no tasks. swift-log and swift-argument-parser have functions for tasks that
// it never calls, and their symbols would bring 550 KB of that library and of libdispatch. If code needs any other
// symbol of the library, the linker takes the real one and stops at what is then there twice.
#include <err.h>

static void absent(void) { errx(70, "the release build has no Swift concurrency"); }

#define ABSENT(name) void name(void) __attribute__((alias("absent")))

ABSENT(swift_task_alloc);
ABSENT(swift_task_dealloc);
ABSENT(swift_task_switch);
// Actor.unownedExecutor
ABSENT($sScA15unownedExecutorScevgTj);
// TaskLocal. ArchitectureTests check that no code of ours uses one.
ABSENT($ss9TaskLocalCMn);
ABSENT($ss9TaskLocalC12wrappedValueAByxGx_tcfc);
ABSENT($ss9TaskLocalC3getxyF);
ABSENT($ss9TaskLocalC9withValue_9operation4file4lineqd__x_qd__yKXESSSutKlF);
ABSENT($ss9TaskLocalC9withValue_9operation9isolation4file4lineqd__x_qd__yYaKXEScA_pSgYiSSSutYaKlF);
ABSENT($ss9TaskLocalC9withValue_9operation9isolation4file4lineqd__x_qd__yYaKXEScA_pSgYiSSSutYaKlFTu);
