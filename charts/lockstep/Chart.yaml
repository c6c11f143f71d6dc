apiVersion: v2
name: lockstep
description: A MariaDB cluster with Lockstep's synchronous replication, a Service for its writer, and backups to S3
type: application
version: 0.3.0
kubeVersion: ">=1.27.0-0"
keywords: [mariadb, galera, replication]
