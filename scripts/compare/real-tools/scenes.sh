# What record.sh sets up before the commands of each transcript, so that the real tools see what the simulated ones see in
# test/platform/host/recorded.test.ts.

scene_host() {
  printf 'root:x:0:0::/:\nkimberlite:x:999:999::/:\n' >passwd
  mount --bind passwd /etc/passwd
  mkdir /run/bin && cp /bin/cat /run/bin/kimberlite-server && mkfifo never
  PATH=/run/bin:$PATH setpriv --reuid 999 kimberlite-server <>never &
  mkdir -p /var/lib/kimberlite /var/spool/cron/crontabs
  mount -t tmpfs -o size=1000g /dev/nvme0n1 /var/lib/kimberlite
  disk=$(command iostat -dz | awk 'NR == 4 {print $1}')
  iostat() { command iostat "$disk" "$@" | sed "s/^$(printf %-12s "$disk")/nvme0n1     /"; return "${PIPESTATUS[0]}"; }
  ssh() { eval "$2"; }
  sleep 1
}

scene_services() {
  node "$here/mocks.mjs" &
  # A time server and its client; -x leaves the clock alone.
  chronyd -x -u root 'local stratum 2' 'allow 127.0.0.0/8' 'cmdport 0' 'bindcmdaddress /' 'pidfile /run/server.pid'
  chronyd -x -u root 'server 127.0.0.1 iburst' 'port 0'
  echo 00000000000000000000000000000001 >id
  mount --bind id /etc/machine-id
  mkdir -p /run/systemd/journald.conf.d
  printf '[Journal]\nStorage=volatile\nReadKMsg=no\nAudit=\n' >/run/systemd/journald.conf.d/scene.conf
  /lib/systemd/systemd-journald &
  sleep 10
  logger --socket /run/systemd/journal/dev-log --id=1001 -t kimberlite-server -p err 'ERROR disk full'
  iftop() { command iftop -i lo "$@"; }
  openssl req -x509 -newkey ed25519 -nodes -keyout key -out server.crt -subj /CN=node1 -addext subjectAltName=DNS:node1
}

scene_docker() {
  node "$here/mocks.mjs" &
  export DOCKER_HOST=tcp://127.0.0.1:2375
  sleep 3
}

scene_aws() {
  node "$here/mocks.mjs" &
  export AWS_ENDPOINT_URL=http://127.0.0.1:4566 AWS_ACCESS_KEY_ID=none AWS_SECRET_ACCESS_KEY=none AWS_REGION=us-east-1
  sleep 3
}

# A real API server; no controller and no kubelet runs, so the objects and their status are written here.
scene_kubernetes() {
  etcd --log-level fatal &
  openssl genrsa -out key 2048
  echo 'none,admin,1,system:masters' >tokens
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 \
    --endpoint-reconciler-type none --cert-dir certs --token-auth-file tokens --service-account-issuer none \
    --service-account-key-file key --service-account-signing-key-file key --disable-admission-plugins ServiceAccount 2>log &
  kubectl config set-cluster scene --server https://127.0.0.1:6443 --certificate-authority certs/apiserver.crt
  kubectl config set-credentials scene --token none
  kubectl config set-context scene --cluster scene --user scene
  kubectl config use-context scene
  until kubectl create namespace production 2>/dev/null; do kill -0 $! && sleep 2 || return; done
  local labels='{app: kimberlite}' containers='containers: [{name: kimberlite, image: "kimberlite/server:v0.3.0"}]'
  create() { printf 'apiVersion: %s\nkind: %s\nmetadata: {name: %s, labels: %s}\n%b\n' "$1" "$2" "$3" "$labels" "$4" | kubectl -n production create -f -; }
  status() { kubectl -n production patch "$1" --subresource status --type merge -p "status: $2"; }
  create apps/v1 StatefulSet kimberlite "spec: {replicas: 3, selector: {matchLabels: $labels}, template: {metadata: {labels: $labels}, spec: {$containers}}}"
  status sts/kimberlite '{observedGeneration: 1, replicas: 3, readyReplicas: 3, updatedReplicas: 3}'
  for id in 0 1 2; do
    create v1 Pod kimberlite-$id "spec: {nodeName: node$((id + 1)), terminationGracePeriodSeconds: 0, $containers}"
    status pod/kimberlite-$id "{phase: Running, podIP: 10.0.0.1$id, conditions: [{type: Ready, status: 'True'}], containerStatuses: [{name: kimberlite, ready: true, restartCount: 0, state: {running: {}}}]}"
    create v1 PersistentVolumeClaim data-kimberlite-$id "spec: {volumeName: pvc-$id, storageClassName: gp3, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1000Gi}}}"
    status pvc/data-kimberlite-$id '{phase: Bound, accessModes: [ReadWriteOnce], capacity: {storage: 1000Gi}}'
  done
  create v1 Event killing "type: Normal\nreason: Killing\nmessage: Stopping container kimberlite\nlastTimestamp: $(date +%FT%TZ)\ninvolvedObject: {kind: Pod, name: kimberlite-2, namespace: production}"
}
