import type { HttpRequest } from '../../../platform/host/host-fleet.ts';
import { mixString } from '../../../sim/mix.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Context } from '../store/context.ts';

/** Stands for a JWT: it expires by the wall clock and is void under another secret. Nobody forges one here. */
function signed(secret: string, expiresUs: Us): string {
  return `admin.${expiresUs}.${(mixString(0, `${secret}/${expiresUs}`) >>> 0).toString(16)}`;
}

export function tokenFor({ host, config }: Context): string {
  return signed(config.jwtSecret, host.wallUs() + config.tokenExpiryUs);
}

export function isAuthorized({ host, config, guards }: Context, { headers }: HttpRequest): boolean {
  const isValid = (header: string): boolean => {
    const [, token, expiresUs] = /^authorization:\s*Bearer (admin\.(\d+)\.\w+)\s*$/i.exec(header) ?? [];
    if (token === undefined || (Number(expiresUs) <= host.wallUs() && !guards.waives('token-expires'))) return false;
    return token === signed(config.jwtSecret, Number(expiresUs)) || guards.waives('token-verified');
  };
  if (config.authEnabled === 0 || headers.some(isValid)) return true;
  return config.raftEnabled === 1 && guards.waives('cluster-checks-token');
}

/** A bucket of tokens for each address, as large as the rate of one second. */
export class RateLimit {
  private readonly context: Context;
  private readonly buckets = new Map<number, { tokens: number; filledUs: Us }>();

  constructor(context: Context) {
    this.context = context;
  }

  admits(from: number): boolean {
    const { host, config, guards } = this.context;
    if (config.rateLimitEnabled === 0) return true;
    const nowUs = host.monotonicUs();
    const bucket = this.buckets.get(from) ?? { tokens: config.rateLimitPerS, filledUs: nowUs };
    const earned = Math.floor(((nowUs - bucket.filledUs) * config.rateLimitPerS) / SECOND);
    if (earned > 0 && !guards.waives('rate-limit-refills')) {
      bucket.tokens = Math.min(config.rateLimitPerS, bucket.tokens + earned);
      bucket.filledUs = nowUs;
    }
    this.buckets.set(from, bucket);
    if (bucket.tokens <= 0) return false;
    bucket.tokens--;
    return true;
  }
}
