/** The files of a pod's service account. Client libraries read all three before they call the API. */
import { ACCOUNT_TOKEN } from '../definition/pod-context.ts';
import type { Pod } from '../definition/pods.ts';
import type { AnyProgram } from '../definition/programs.ts';

const FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';
/** It has signed nothing but itself, and its key was thrown away. */
const AUTHORITY = `-----BEGIN CERTIFICATE-----
MIIBSzCB8aADAgECAgEBMAoGCCqGSM49BAMCMBUxEzARBgNVBAMMCmt1YmVybmV0
ZXMwHhcNMDAwMTAxMDAwMDAwWhcNNDkxMjMxMDAwMDAwWjAVMRMwEQYDVQQDDApr
dWJlcm5ldGVzMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAERfFUHnSsxCAO87v6
LaepHWE/gJcx4e+deMqqQf3Dk56htDICP1dN18uFDwiUpubMYpcb1w2xe4svKk9Z
HIlvHaMyMDAwDwYDVR0TAQH/BAUwAwEB/zAdBgNVHQ4EFgQUUgPvct1NjQfQ4fK7
1/bNedWTP1IwCgYIKoZIzj0EAwIDSQAwRgIhAMP9Cyb1I1B4kAoIHK7cTM3OshG+
kKE9VOpM6aaL57SgAiEAmc5S5VligXYy75vAiPw4fwjxhy77mlywGYRXNtXsiYg=
-----END CERTIFICATE-----
`;

export function withAccount(container: AnyProgram, { context, namespace = 'default' }: Pod): AnyProgram {
  const { volumes = [] } = container;
  if (!context?.mountsAccount || volumes.some(({ target }) => target === FOLDER)) return container;
  const contents = { namespace: { data: namespace }, token: { data: ACCOUNT_TOKEN }, 'ca.crt': { data: AUTHORITY } };
  return { ...container, volumes: [...volumes, { target: FOLDER, contents }] };
}
