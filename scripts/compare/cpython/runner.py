"""Runs each test of one of CPython's test modules in a process of its own. Usage: runner.py MODULE FIRST_INDEX"""
import importlib, os, signal, sys, time, unittest
from test import support

SECONDS_MAX = 60
support.use_resources = []
support.verbose = 0


def flattened(suite):
    return [test for each in suite for test in (flattened(each) if isinstance(each, unittest.TestSuite) else [each])]


def outcome_of(test):
    result = unittest.TestResult()
    unittest.TestSuite([test]).run(result)
    problems = result.errors + result.failures
    if problems:
        return "failed " + ascii(problems[0][1].strip().splitlines()[-1][:120])
    return "skipped " + ascii(result.skipped[0][1]) if result.skipped else "passed"


def wait_for(pid):
    end = time.monotonic() + SECONDS_MAX
    while os.waitpid(pid, os.WNOHANG)[0] == 0:
        if time.monotonic() > end:
            os.kill(pid, signal.SIGKILL)
        time.sleep(0.05)


module = importlib.import_module("test.test_" + sys.argv[1])
# A namespace does not confine VSOCK, which leads to the hypervisor.
tests = [test for test in flattened(unittest.defaultTestLoader.loadTestsFromModule(module)) if "VSOCK" not in test.id()]
for index, test in list(enumerate(tests))[int(sys.argv[2]):]:
    print(f"\n@ {index} {test.id()} unfinished", flush=True)
    os.mkdir(f"{sys.argv[1]}-{index}")
    pid = os.fork()
    if pid == 0:
        os.chdir(f"{sys.argv[1]}-{index}")
        print(f"\n@ {index} {test.id()} {outcome_of(test)}", flush=True)
        os._exit(0)
    wait_for(pid)
print("\n@ end")
