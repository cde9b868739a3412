# docs/configure/recipes/browsers.md without Kubernetes. As it is, it runs on one machine, from the top folder of Rehome:
#   mkdir -p .data/certificate
#   openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=sip.example -keyout .data/certificate/tls.key -out .data/certificate/tls.crt
#   for n in 0 1 2; do POD_NAME=edge-$n POD_IP=127.0.0.1$((n+1)) bin/rehome proxy --config examples/recipes/browsers.yaml & done
# For real use, replace the key and all addresses that begin with 127 (docs/start/static-mode.md).
cluster: web
pod: $(POD_NAME)
dataDir: .data/browsers/$(POD_NAME)
roster:
  members:
    - { pod: edge-0, mesh: '127.0.0.11:7946' }
    - { pod: edge-1, mesh: '127.0.0.12:7946' }
    - { pod: edge-2, mesh: '127.0.0.13:7946' }
mesh:
  keys:
    # Change this key. Anyone who knows it can read and take over calls.
    - { id: first, secret: an-example-that-everyone-knows }
http: { bind: '$(POD_IP):9090' }
listeners:
  - name: browsers
    bind: $(POD_IP)
    transports: [WSS]
    port: 8443
    sources: [any]
    trusted: false
    origins: ['https://phone.example'] # whose pages may connect
    tls: { directories: [.data/certificate] } # or certbot's /etc/letsencrypt/live/NAME
    endpoints: { media: WebRTC }
  - { name: inside, bind: $(POD_IP), port: 5070 }
routes:
  - { from: browsers, to: servers, via: inside, media: relays }
targets:
  - { name: servers, addresses: ['127.0.0.2:5060'] }
  - { name: relays, addresses: ['127.0.0.5:2223'], mediaRelays: {} } # listen-ng of rtpengine
