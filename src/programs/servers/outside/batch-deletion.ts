/**
 * S3 reports the failure of single keys of `DeleteObjects` inside a 200. The server gets the request without those keys.
 * If it rejects that, as one does that verifies signatures, nothing has been deleted, and so all keys are reported as failed.
 */
import { mixString } from '../../../sim/mix.ts';
import type { Rewritten } from './pages.ts';
import type { Sent } from './protocol.ts';
import { elementsNamed, errorFields, rawTextIn, xmlDocument } from './s3-xml.ts';

/** These describe the body as the client has sent it. */
const OF_BODY = /^(content-(length|md5|encoding)|transfer-encoding|expect|x-amz-(.*checksum.*|trailer|decoded-.*))$/;

const objectsIn = (xml: string): string[] => xml.match(elementsNamed('Object')) ?? [];

export class PartialDeletion {
  /** What the server gets. It is missing if all keys fail. */
  readonly rest: Sent | undefined;
  private readonly all: readonly string[];
  private readonly failing: readonly string[];

  constructor({ url, headers, body }: Sent, seed: number) {
    this.all = objectsIn(body);
    const shuffled = this.all.toSorted((one, other) => mixString(seed, one) - mixString(seed, other));
    this.failing = shuffled.slice(0, Math.ceil(shuffled.length / 2));
    if (this.failing.length === this.all.length) return;
    const rest = body.replace(elementsNamed('Object'), (xml) => (this.failing.includes(xml) ? '' : xml));
    const kept = Object.entries(headers).filter(([name]) => !OF_BODY.test(name));
    const length = `${Buffer.byteLength(rest)}`;
    this.rest = { url, headers: { ...Object.fromEntries(kept), 'content-length': length }, body: rest };
  }

  /** `answer` is the body with which the server has accepted the rest. */
  result(answer?: string): Rewritten {
    const failed = answer === undefined ? this.all : this.failing;
    const errors = failed.map((xml) => {
      const version = xml.match(elementsNamed('VersionId')) ?? '';
      return `<Error><Key>${rawTextIn(xml, 'Key')}</Key>${version}${errorFields('InternalError')}</Error>`;
    });
    const outcomes = [...(answer?.match(elementsNamed('Deleted|Error')) ?? []), ...errors].join('');
    const body = xmlDocument(
      `<DeleteResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${outcomes}</DeleteResult>`,
    );
    return { body, words: `, but ${failed.length} of ${this.all.length} keys fail` };
  }
}
