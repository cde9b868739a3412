import { LOCAL_CONFIG } from '../pods/find-pods.ts';

/** The file `rehome.service`. */
export const UNIT = `[Unit]
Description=Rehome SIP proxy
Wants=network-online.target
After=network-online.target
# At boot, its address may come late.
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/env rehome proxy --config ${LOCAL_CONFIG}
# The check lets "systemctl reload" fail if the file has problems.
ExecReload=/usr/bin/env rehome proxy --config ${LOCAL_CONFIG} --check
ExecReload=/bin/kill -HUP $MAINPID
User=rehome
StateDirectory=rehome
WorkingDirectory=/var/lib/rehome
Restart=on-failure
RestartSec=1
# The config has problems, or the cluster has given this proxy up.
RestartPreventExitStatus=2 3
# Time for a drain with the default settings.
TimeoutStopSec=143
LimitNOFILE=65536
# The journal must not drop CDRs.
LogRateLimitIntervalSec=0

# It can write only to its StateDirectory. For a port below 1024, name CAP_NET_BIND_SERVICE here and in AmbientCapabilities.
CapabilityBoundingSet=
NoNewPrivileges=yes
StateDirectoryMode=0700
UMask=0077
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
RemoveIPC=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
`;
