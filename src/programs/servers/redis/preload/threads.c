/*
 * Only one thread of the server runs at a time. A background thread (fsync, lazy freeing) runs when the main thread has
 * nothing to do, until it waits again. A child process (a snapshot) runs to its end before its parent goes on.
 */
#include "preload.h"
#include <pthread.h>
#include <semaphore.h>
#include <sys/wait.h>

#define THREADS_MAX 32

struct thread {
  void *(*body)(void *);
  void *argument;
  sem_t turn;
  /* A condition variable, `&input`, or NULL when the thread can run. */
  const void *awaited;
};

static struct thread threads[THREADS_MAX];
static int thread_count;
static sem_t main_turn;
/* Only the addresses of these two matter. */
static char input, nothing;
static __thread struct thread *self;

bool is_background_thread(void) { return self != NULL; }

static void take_turn(sem_t *turn) {
  while (sem_wait(turn) != 0) continue;
}

static void await(const void *awaited) {
  self->awaited = awaited;
  sem_post(&main_turn);
  take_turn(&self->turn);
}

static void wake(const void *awaited) {
  for (int i = 0; i < thread_count; i++)
    if (threads[i].awaited == awaited) threads[i].awaited = NULL;
}

void await_input(void) { await(&input); }

void wake_threads_that_await_input(void) { wake(&input); }

bool run_background_threads(void) {
  bool has_run = false;
  for (int i = 0; i < thread_count; i++) {
    if (threads[i].awaited != NULL) continue;
    sem_post(&threads[i].turn);
    take_turn(&main_turn);
    has_run = true;
    /* This thread may have given work to an earlier one. */
    i = -1;
  }
  return has_run;
}

static void *run_thread(void *thread) {
  self = thread;
  take_turn(&self->turn);
  void *result = self->body(self->argument);
  self->awaited = &nothing;
  sem_post(&main_turn);
  return result;
}

int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*body)(void *), void *argument) {
  if (thread_count == THREADS_MAX) return EAGAIN;
  if (thread_count == 0) sem_init(&main_turn, 0, 0);
  struct thread *thread = &threads[thread_count++];
  *thread = (struct thread){.body = body, .argument = argument};
  sem_init(&thread->turn, 0, 0);
  return REAL(pthread_create)(id, attributes, run_thread, thread);
}

/* When the main thread waits, it waits for the others. It then wakes without a signal, as POSIX allows. */
int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
  pthread_mutex_unlock(mutex);
  if (self != NULL) await(condition);
  else run_background_threads();
  return pthread_mutex_lock(mutex);
}

int pthread_cond_broadcast(pthread_cond_t *condition) {
  wake(condition);
  return 0;
}

int pthread_cond_signal(pthread_cond_t *condition) { return pthread_cond_broadcast(condition); }

pid_t fork(void) {
  pid_t pid = REAL(fork)();
  siginfo_t ending;
  if (pid == 0) is_child = true;
  /* The child is left for the server to collect. */
  while (pid > 0 && waitid(P_PID, pid, &ending, WEXITED | WNOWAIT) != 0 && errno == EINTR) continue;
  return pid;
}
