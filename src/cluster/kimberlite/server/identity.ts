import { type Certificate, certificateText, parseCertificate } from '../../../platform/host/certificate.ts';
import { CLUSTER_NAME } from '../fleet/config-text.ts';

/** Who a server says it is when it connects to another one: what its configuration and its certificate tell. */
export interface Identity {
  readonly clusterName: string;
  /** Number as the runbook writes it. */
  readonly nodeId: number;
  readonly certificate: Certificate;
}

/** Authority that the cluster's servers trust. */
export const TRUSTED_ISSUER = `CN=Kimberlite ${CLUSTER_NAME} CA`;

/** What a server sends along with each message: the handshake of its connection. */
export function helloText({ clusterName, nodeId, certificate }: Identity): string {
  return `cluster=${clusterName}\nid=${nodeId}\n${certificateText(certificate)}`;
}

/** A handshake as read, or null when it is none. */
export function parseHello(text: string): Identity | null {
  const match = /^cluster=(.*)\nid=(\d+)\n([\s\S]*)$/.exec(text);
  const certificate = match === null ? null : parseCertificate(match[3] as string);
  if (match === null || certificate === null) return null;
  return { clusterName: match[1] as string, nodeId: Number(match[2]), certificate };
}

/** Why a certificate is refused in a handshake with the host of that name at that wall-clock time; '' when it is not. */
export function certificateProblem(certificate: Certificate, hostName: string, wallMs: number): string {
  if (certificate.issuer !== TRUSTED_ISSUER) return `TLS alert unknown_ca: issued by ${certificate.issuer}`;
  if (wallMs > certificate.untilMs) return 'TLS alert certificate_expired';
  if (wallMs < certificate.fromMs) return 'TLS alert bad_certificate: not valid yet';
  if (certificate.names.includes(hostName)) return '';
  return `TLS alert bad_certificate: ${hostName} is not among its names ${certificate.names.join(', ')}`;
}
