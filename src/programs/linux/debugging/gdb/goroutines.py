"""What gdb loads for a Go program.

Go's own script prints maps, slices and channels. Its command `goroutine` writes to registers, which firedrill refuses,
and its list names only the runtime's function in which all goroutines wait. So those two commands are replaced.
"""
import os
import subprocess

import gdb
import gdb.unwinder

# The values of the runtime's _Gidle, _Grunnable and so on. Another bit is set while the collector scans the stack.
STATES = {0: 'idle', 1: 'runnable', 2: 'running', 3: 'syscall', 4: 'waiting', 8: 'copystack', 9: 'preempted', 10: 'waiting'}
SCANNED = 0x1000
RUNTIME = ('runtime.', 'internal/', 'sync.', 'syscall.', 'time.', 'net.', 'os.', 'io.', 'bufio.')


def load_printers():
    """The binary names a script too, but a binary from someone else's pack must not choose what runs outside the simulation."""
    try:
        root = subprocess.run(['go', 'env', 'GOROOT'], capture_output=True, text=True, check=True).stdout.strip()
        gdb.execute('source ' + os.path.join(root, 'src/runtime/runtime-gdb.py'))
    except (OSError, subprocess.CalledProcessError, gdb.error):
        print('Maps are shown as addresses, because the script for them comes with Go, which was not found.')


def goroutines():
    """Yields each goroutine that has not ended, with its state."""
    listed = gdb.parse_and_eval("'runtime.allgs'")
    for index in range(int(listed['len'])):
        goroutine = listed['array'][index].dereference()
        status = goroutine['atomicstatus']
        number = int(status['value'] if status.type.strip_typedefs().code == gdb.TYPE_CODE_STRUCT else status)
        if number & ~SCANNED in STATES:
            yield goroutine, STATES[number & ~SCANNED]


class FrameId:
    def __init__(self, sp, pc):
        self.sp, self.pc = sp, pc


class Splice(gdb.unwinder.Unwinder):
    """Makes gdb see a goroutine's saved stack as the caller of the present frame, so that no register has to change."""

    def __init__(self):
        super().__init__('firedrill goroutine')
        self.saved = None

    def __call__(self, pending):
        if self.saved is None:
            return None
        top, pc, sp = self.saved
        present = pending.read_register('rip'), pending.read_register('rsp')
        if tuple(map(int, present)) != top:
            return None
        info = pending.create_unwind_info(FrameId(gdb.Value(sp - 8).cast(present[1].type), present[0]))
        info.add_saved_register('rip', gdb.Value(pc).cast(present[0].type))
        info.add_saved_register('rsp', gdb.Value(sp).cast(present[1].type))
        return info


SPLICE = Splice()
gdb.unwinder.register_unwinder(None, SPLICE, replace=True)


def first_frame(goroutine, state):
    """Returns the goroutine's innermost frame. One that runs or is in a system call has a thread, and the others have saved their place."""
    if state in ('running', 'syscall'):
        procid = int(goroutine['m']['procid'])
        next(thread for thread in gdb.selected_inferior().threads() if thread.ptid[1] == procid).switch()
        frame = gdb.newest_frame()
        if int(goroutine['stack']['lo']) <= int(frame.read_register('rsp')) < int(goroutine['stack']['hi']):
            return frame
    frame = gdb.newest_frame()
    top = int(frame.read_register('rip')), int(frame.read_register('rsp'))
    pc = int(goroutine['sched']['pc'])
    # gdb looks up the byte before a return address. A goroutine that has not begun stands at its function's first byte.
    SPLICE.saved = top, pc + (pc == int(goroutine['startpc'])), int(goroutine['sched']['sp'])
    gdb.invalidate_cached_frames()
    frame = gdb.newest_frame()
    while frame.type() == gdb.INLINE_FRAME:
        frame = frame.older()
    return frame.older()


def with_stack(goroutine, state, use):
    thread, level = gdb.selected_thread(), gdb.selected_frame().level()
    try:
        return use(first_frame(goroutine, state))
    finally:
        SPLICE.saved = None
        gdb.invalidate_cached_frames()
        thread.switch()
        gdb.execute('select-frame level %d' % level)


def frames_from(frame):
    while frame is not None and frame.name() not in (None, 'runtime.goexit'):
        yield frame
        frame = frame.older()


def own_frame(first):
    frames = list(frames_from(first))
    return next((frame for frame in frames if not frame.name().startswith(RUNTIME)), frames[-1] if frames else None)


def place(frame):
    if frame is None:
        return '(its stack cannot be read)'
    line = frame.find_sal()
    return frame.name() + (' at %s:%d' % (line.symtab.filename, line.line) if line.symtab else '')


class ListGoroutines(gdb.Command):
    """List the goroutines, each with its innermost function outside the runtime. A star marks those that have a thread."""

    def invoke(self, _words, _from_terminal):
        for goroutine, state in goroutines():
            where = with_stack(goroutine, state, lambda first: place(own_frame(first)))
            print('%s %d %-8s %s' % ('*' if goroutine['m'] else ' ', int(goroutine['goid']), state, where))


class InGoroutine(gdb.Command):
    """Usage: goroutine ID|all COMMAND
"bt" shows the goroutine's stack. Any other command, such as "info locals", runs in the frame that "info goroutines" names."""

    def invoke(self, words, _from_terminal):
        wanted, _, command = words.strip().partition(' ')
        chosen = [each for each in goroutines() if wanted in ('all', str(int(each[0]['goid'])))]
        if not chosen or not command:
            raise gdb.GdbError('Write a number from "info goroutines" and a command, as in: goroutine 1 bt')
        for goroutine, state in chosen:
            print('goroutine %d [%s]:' % (int(goroutine['goid']), state))
            with_stack(goroutine, state, lambda first: run(command.strip(), first))


def run(command, first):
    if command in ('bt', 'backtrace', 'where'):
        for level, frame in enumerate(frames_from(first)):
            print('#%-2d %s' % (level, place(frame)))
    elif own_frame(first) is not None:
        own_frame(first).select()
        gdb.execute(command)


load_printers()
ListGoroutines('info goroutines', gdb.COMMAND_STACK)
InGoroutine('goroutine', gdb.COMMAND_STACK)
