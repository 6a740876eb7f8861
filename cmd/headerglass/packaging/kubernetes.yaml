# One explorer for a team, with single sign-on, a history, actions and an audit log. Two explorers on one queue
# would hold messages from each other, so there is one. Replace the image and the names under example.com, and create its secret:
#   kubectl create secret generic headerglass --from-file=amqp --from-file=oidc --from-file=tokens
apiVersion: apps/v1
kind: Deployment
metadata:
  name: headerglass
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: headerglass}}
  template:
    metadata: {labels: {app: headerglass}}
    spec:
      terminationGracePeriodSeconds: 60 # to requeue what it holds
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: headerglass
          image: YOUR-REGISTRY/headerglass:YOUR-TAG # no image is published: build and push your own
          args:
            - serve
            - --listen=0.0.0.0:8080
            - --amqp=@/secrets/amqp
            - --queue=orders.dlq
            - --history=/data/history
            - --history-size=8GiB
            - --allow-host=headerglass.example.com # the Ingress
            - --allow-host=headerglass # the Service, from its own namespace
            - --allow-host=headerglass.$(NAMESPACE)
            - --allow-host=headerglass.$(NAMESPACE).svc
            - --allow-host=headerglass.$(NAMESPACE).svc.cluster.local
            - --trusted-proxy=10.0.0.0/8 # the pods of the ingress controller
            - --oidc-issuer=https://login.example.com
            - --oidc-client-id=headerglass
            - --oidc-client-secret=@/secrets/oidc
            - --token-file=/secrets/tokens # for Prometheus and scripts
            - --viewer=group:developers
            - --operator=group:sre
            - --allow-actions
            - --journal=/data/journal
            - --audit-log=/data/audit.jsonl
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # With 256 MiB of messages the process stays within 422 MiB. The limit below is higher.
            - {name: HEADERGLASS_MEMORY, value: 256MiB}
          ports: [{name: http, containerPort: 8080}]
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          # A broker that is down makes it not ready, but does not restart it.
          livenessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 20}
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 5}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: secrets, secret: {secretName: headerglass, defaultMode: 0440}}
        - {name: data, persistentVolumeClaim: {claimName: headerglass}}
        - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: headerglass
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 10Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: headerglass
spec:
  selector: {app: headerglass}
  ports: [{name: http, port: 8080, targetPort: http}]
  publishNotReadyAddresses: true # the history can be read while the broker is down
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: headerglass
spec:
  tls: [{hosts: [headerglass.example.com], secretName: headerglass-tls}]
  rules:
    - host: headerglass.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: headerglass, port: {name: http}}}}]
