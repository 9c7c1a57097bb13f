import { Kernel } from '../programs/supervisor/kernel.ts';
import type { Unit } from '../programs/supervisor/unit.ts';
import type { Us } from '../sim/time.ts';

/** The kernel of a service under systemd, Docker or Kubernetes. When its program ends, the platform decides what follows. */
export class SupervisedKernel extends Kernel {
  /** Called once, when the service has ended. `wasAsked`: it had been sent SIGTERM. */
  onEnd = (_code: number, _wasAsked: boolean): void => {};
  private isStopping = false;
  /** The fault `process.terminate` restarts the programs itself. */
  private isReplacing = false;

  /** Sends SIGTERM to all programs. None starts again. */
  shutDown(): void {
    this.isStopping = true;
    const running = this.units.filter(({ exitCode }) => exitCode === null);
    const sent = running.filter((unit) => this.kill(100 * unit.lives + this.units.indexOf(unit), 'SIGTERM'));
    if (sent.length === 0) this.onEnd(0, true);
    this.finishEvent();
  }

  override terminate(graceUs: Us, units = this.units): void {
    this.isReplacing = true;
    super.terminate(graceUs, units);
  }

  override ended(unit: Unit, code: number): void {
    // On a host with several programs, each is restarted by itself, as a process manager inside a container does it.
    const isOver = this.isStopping || (this.units.length === 1 && !this.isReplacing);
    const { restart } = unit;
    this.isReplacing = false;
    super.ended(isOver ? Object.assign(unit, { restart: 'no' }) : unit, code);
    Object.assign(unit, { restart });
    if (isOver && !this.isWorking) this.onEnd(code, this.isStopping);
  }
}
