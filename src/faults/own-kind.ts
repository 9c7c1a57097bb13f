import { type ClusterTraits, type FaultKind, type FaultTraits, UNTREATED } from './kind.ts';
import type { InjectionResult, Strike } from './strike.ts';

/** A kind of fault that only one system can suffer. `Own` is what that system puts into `FaultSurface.own`. */
export interface OwnKind<Own>
  extends FaultTraits,
    ClusterTraits,
    Pick<FaultKind, 'kind' | 'words' | 'describe' | 'mistake' | 'retarget'> {
  readonly lasts: 'instant' | 'lasting';
  readonly params?: FaultKind['params'];
  strike(strike: Strike, own: Own): InjectionResult;
}

/** For `System.faults`. Such kinds are of class A: the budget knows nothing of them. */
export function ownKind<Own>(kind: OwnKind<Own>): FaultKind {
  return {
    faultClass: 'A',
    targets: 'hosts',
    params: [],
    random: [],
    ...kind,
    strike: (strike) => kind.strike(strike, strike.surface.own as Own),
  };
}

/** No user's cluster can suffer a fault of a built-in model. */
export type ModelKind<Own> = Omit<OwnKind<Own>, keyof ClusterTraits>;

export const modelKind = <Own>(kind: ModelKind<Own>): FaultKind => ownKind({ ...UNTREATED, ...kind });
