import { UNOFFERED_COMMANDS } from '../../platform/shell/language/unoffered.ts';

/** Programs and services that runbooks often name. Where a simulated host lacks one, the gap is firedrill's. */
const TOOLS = `curl df dmesg free iostat journalctl ping ps ss ssh systemctl top uptime
  btop dhclient glances growpart ifstat iperf iperf3 ipvsadm ltrace lsmem netcat netplan nethogs nload nmcli nmon nstat
  numastat pgcli slabtop smem socat tshark vnstat whois xfs_growfs
  alertmanager amtool elasticsearch grafana jaeger loki rabbitmq ansible ansible-playbook apache2 argocd atop aws az bun cargo celery ceph certbot chronyd
  clickhouse-client conntrack consul containerd createdb crictl cron ctr dnf docker docker-compose doctl dropdb dstat eksctl
  etcd etcdctl firewall-cmd flux fly gcloud gh go grafana-server grpcurl gsutil haproxy helm heroku http httpd istioctl java
  jcmd jmap jstat systemd-resolve resolvectl jstack k9s kafka kind kubeadm kubectl kubectx kubelet kubens kustomize less lvextend minikube mongo mongosh more
  mysql mysqladmin mysqldump ncat ncdu nginx nmap node npm npx ntp ntpd ntpq nvme open patronictl pg_basebackup pg_ctl
  pg_ctlcluster pg_dump pg_dumpall pg_isready pg_restore pgbackrest pgbench pgbouncer pip pip3 pm2 pnpm podman postgres
  postgresql prometheus promtool psql rabbitmqctl redis redis-benchmark redis-check-aof redis-check-rdb redis-cli
  redis-sentinel redis-server reindexdb rpm rsyslog snap sqlite3 sshd stern supervisorctl systemd-journald
  systemd-resolved systemd-timesyncd terraform tree vacuumdb valkey-cli vault velero yarn yum`;

export const KNOWN_TOOLS: ReadonlySet<string> = new Set([...TOOLS.split(/\s+/), ...UNOFFERED_COMMANDS]);

/** Whether `typed` differs from a name by one letter, or by two that changed places. Short names are too alike to tell. */
export function isNearMiss(typed: string, name: string): boolean {
  if (typed.length < 4 || name.length < 4 || name === typed) return false;
  // Families of real tools differ in their first letter or a last digit: strace and ltrace, perf and iperf3.
  if (name[0] !== typed[0] && name.slice(0, 2) !== `${typed[1]}${typed[0]}`) return false;
  if (/\d$/.test(typed)) return false;
  let at = 0;
  while (name[at] === typed[at]) at++;
  const [meant, found] = [name.slice(at), typed.slice(at)];
  if (found === `${meant[1]}${meant[0]}${meant.slice(2)}`) return true;
  // Many short words are one letter away from a command: start and stat, print and printf, dockerd and docker.
  if (name.length < (meant === '' || found === '' ? 7 : 6)) return false;
  return meant.slice(1) === found || [meant, meant.slice(1)].includes(found.slice(1));
}
