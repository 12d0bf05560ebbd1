#include "platform/parking.h"

#include <errno.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

/* It is ignored by default, so one that arrives after the handler has gone does no harm. */
#define PARKING_SIGNAL SIGURG
#define PAUSE_NS       1000000
#define PAUSES_MAX     1000

enum answer { ANSWER_NONE, ANSWER_ASKED, ANSWER_BEING_GIVEN, ANSWER_GOES_ON, ANSWER_PARKED };

static struct {
    struct parking_lock lock;
    pthread_t thread;
    atomic_bool *is_parked;
    atomic_int state; /* enum answer */
} parking;

static void park_if_holding(int number)
{
    int saved_errno = errno, asked = ANSWER_ASKED;
    (void)number;
    if (atomic_load(&parking.state) != ANSWER_ASKED ||
        !pthread_equal(pthread_self(), parking.thread) ||
        !atomic_compare_exchange_strong(&parking.state, &asked, ANSWER_BEING_GIVEN))
        return;
    if (!parking.lock.is_held()) {
        atomic_store(&parking.state, ANSWER_GOES_ON);
        errno = saved_errno;
        return;
    }
    void *(*release)(void) = parking.lock.release;
    atomic_store(parking.is_parked, true);
    atomic_store(&parking.state, ANSWER_PARKED); /* releasing may wait for the next holder */
    (void)release();
    for (;;)
        pause();
}

static int await_answer(void)
{
    for (int npauses = 0;; npauses++) {
        int state = atomic_load(&parking.state);
        if (state > ANSWER_BEING_GIVEN)
            return state;
        if (state == ANSWER_ASKED && npauses >= PAUSES_MAX &&
            atomic_compare_exchange_strong(&parking.state, &state, ANSWER_NONE))
            return ANSWER_NONE;
        nanosleep(&(struct timespec){.tv_nsec = PAUSE_NS}, NULL);
    }
}

bool parking_park(pthread_t thread, const struct parking_lock *lock, atomic_bool *is_parked)
{
    struct sigaction action = {.sa_handler = park_if_holding, .sa_flags = SA_RESTART}, before;
    sigfillset(&action.sa_mask);
    if (sigaction(PARKING_SIGNAL, &action, &before) != 0)
        return false;
    parking.lock = *lock;
    parking.thread = thread;
    parking.is_parked = is_parked;
    atomic_store(&parking.state, ANSWER_ASKED);
    bool has_parked = pthread_kill(thread, PARKING_SIGNAL) == 0 && await_answer() == ANSWER_PARKED;
    atomic_store(&parking.state, ANSWER_NONE);
    sigaction(PARKING_SIGNAL, &before, NULL);
    return has_parked;
}
