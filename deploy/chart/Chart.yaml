apiVersion: v2
name: kvorum
description: A leaderless, durable, distributed key-value store
type: application
version: 0.12.0
appVersion: "0.12.0"
# The image has no shell, so preStop needs the sleep action.
kubeVersion: ">=1.30.0-0"
