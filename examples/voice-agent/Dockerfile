# The image for the Deployment in examples/recipes/rolling-servers/kubernetes.yaml.
FROM node:24-slim
# For the preStop hook.
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
WORKDIR /agent
COPY --chown=1000:1000 *.mjs ./
USER 1000:1000
EXPOSE 5060/udp 8080/tcp
ENTRYPOINT ["node", "agent.mjs"]
