// How the functions of tracer.c take their arguments and answer. The few functions of N-API that they need are declared here,
// so that the addon compiles without Node's headers.
#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>

typedef void *Env, *Value;
int napi_create_double(Env, double, Value *);
int napi_create_external_buffer(Env, size_t, void *, void *, void *, Value *);
int napi_create_function(Env, const char *, size_t, Value (*)(Env, void *), void *, Value *);
int napi_get_buffer_info(Env, Value, void **, size_t *);
int napi_get_cb_info(Env, void *, size_t *, Value *, Value *, void **);
int napi_get_value_int64(Env, Value, int64_t *);
int napi_set_named_property(Env, Value, const char *, Value);

struct call {
  Env env;
  Value values[6];
  struct tracer *tracer;
};

static struct call call_of(Env env, void *info) {
  struct call call = {.env = env};
  napi_get_cb_info(env, info, &(size_t){6}, call.values, NULL, (void **)&call.tracer);
  return call;
}

static int64_t integer(struct call *call, int index) {
  int64_t value = 0;
  napi_get_value_int64(call->env, call->values[index], &value);
  return value;
}

static struct iovec bytes(struct call *call, int index) {
  struct iovec range = {0};
  napi_get_buffer_info(call->env, call->values[index], &range.iov_base, &range.iov_len);
  return range;
}

static Value answer(Env env, long number) {
  Value value;
  napi_create_double(env, number, &value);
  return value;
}
