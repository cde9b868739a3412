name: Bug report
description: A call failed, or Rehome does not do what the manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Issues are public. Report a vulnerability privately, as SECURITY.md describes.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Name the carrier, PBX or phone, and any NAT or load balancer between it and the pods.
    validations: { required: true }
  - type: textarea
    id: status
    attributes:
      label: Version and status
      description: The output of `rehome --version` and, if the pods run, of `rehome status`.
      render: text
    validations: { required: true }
  - type: textarea
    id: report
    attributes:
      label: Report
      description: Attach the archive of `rehome report`. It has no secrets or telephone numbers, but names and addresses.
  - type: textarea
    id: trace
    attributes:
      label: Trace of an affected call
      description: >-
        The output of `rehome trace --call-id CALL_ID --full`. Take it soon, because pods keep only recent messages.
        The trace masks passwords and keys. Replace telephone numbers, names and addresses yourself.
      render: text
  - type: textarea
    id: config
    attributes:
      label: Config file or SipCluster
      description: Remove `mesh.keys`, `http.token`, `http.adminToken` and any other secret.
      render: yaml
