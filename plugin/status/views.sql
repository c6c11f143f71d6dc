-- The status plugin's lists as tables. Run this once, on any node; the views are replicated, and each node shows its own rows.
-- On a node without the plugin they are empty. Names of tables and key values need the reader's PROCESS privilege.
CREATE DATABASE IF NOT EXISTS lockstep;

CREATE OR REPLACE SQL SECURITY INVOKER VIEW lockstep.members AS SELECT
    JSON_VALUE(VARIABLE_VALUE, '$.name') AS name,
    JSON_VALUE(VARIABLE_VALUE, '$.role') AS role,
    JSON_VALUE(VARIABLE_VALUE, '$.state') AS state,
    JSON_VALUE(VARIABLE_VALUE, '$.reachable') IN ('1', 'true') AS reachable,
    JSON_VALUE(VARIABLE_VALUE, '$.stale') IN ('1', 'true') AS stale,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.lag') AS SIGNED) AS `lag`,
    JSON_VALUE(VARIABLE_VALUE, '$.version') AS version,
    JSON_VALUE(VARIABLE_VALUE, '$.drained') IN ('1', 'true') AS drained,
    JSON_VALUE(VARIABLE_VALUE, '$.self') IN ('1', 'true') AS self,
    JSON_VALUE(VARIABLE_VALUE, '$.sql_address') AS sql_address,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.health_port') AS SIGNED) AS health_port,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.rtt_ms') AS DECIMAL(12, 3)) AS rtt_ms,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.sync_ms') AS DECIMAL(12, 3)) AS sync_ms,
    JSON_VALUE(VARIABLE_VALUE, '$.uuid') AS uuid,
    JSON_VALUE(VARIABLE_VALUE, '$.server_mode') AS server_mode
FROM information_schema.SESSION_STATUS WHERE LOCATE('LOCKSTEP_MEMBER_ROW_', VARIABLE_NAME) = 1
ORDER BY VARIABLE_NAME;

CREATE OR REPLACE SQL SECURITY INVOKER VIEW lockstep.conflicts AS SELECT
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.id') AS SIGNED) AS id,
    FROM_UNIXTIME(CAST(JSON_VALUE(VARIABLE_VALUE, '$.time_ms') AS SIGNED) * 0.001) AS time,
    JSON_VALUE(VARIABLE_VALUE, '$.kind') AS kind,
    JSON_VALUE(VARIABLE_VALUE, '$.schema') AS table_schema,
    JSON_VALUE(VARIABLE_VALUE, '$.table_name') AS table_name,
    JSON_VALUE(VARIABLE_VALUE, '$.index') AS index_name,
    JSON_VALUE(CONVERT(VARIABLE_VALUE USING utf8mb4), '$.key') AS key_value,
    JSON_VALUE(VARIABLE_VALUE, '$.key_hex') AS key_hex,
    JSON_VALUE(VARIABLE_VALUE, '$.loser_node') AS loser_node,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.loser_connection') AS SIGNED) AS loser_connection,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.loser_seqno') AS SIGNED) AS loser_seqno,
    JSON_VALUE(VARIABLE_VALUE, '$.winner_node') AS winner_node,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.winner_connection') AS SIGNED) AS winner_connection,
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.winner_seqno') AS SIGNED) AS winner_seqno,
    JSON_VALUE(VARIABLE_VALUE, '$.winner_ddl') IS NOT NULL AS winner_ddl,
    JSON_VALUE(CONVERT(VARIABLE_VALUE USING utf8mb4), '$.loser_account') AS loser_account,
    JSON_VALUE(CONVERT(VARIABLE_VALUE USING utf8mb4), '$.loser_statement') AS loser_statement,
    JSON_VALUE(CONVERT(VARIABLE_VALUE USING utf8mb4), '$.winner_account') AS winner_account,
    JSON_VALUE(CONVERT(VARIABLE_VALUE USING utf8mb4), '$.winner_statement') AS winner_statement
FROM information_schema.SESSION_STATUS WHERE LOCATE('LOCKSTEP_CONFLICT_ROW_', VARIABLE_NAME) = 1
ORDER BY VARIABLE_NAME;

CREATE OR REPLACE SQL SECURITY INVOKER VIEW lockstep.events AS SELECT
    CAST(JSON_VALUE(VARIABLE_VALUE, '$.id') AS SIGNED) AS id,
    FROM_UNIXTIME(CAST(JSON_VALUE(VARIABLE_VALUE, '$.time_ms') AS SIGNED) * 0.001) AS time,
    JSON_VALUE(VARIABLE_VALUE, '$.kind') AS kind,
    JSON_VALUE(VARIABLE_VALUE, '$.level') AS level,
    JSON_VALUE(VARIABLE_VALUE, '$.text') AS text
FROM information_schema.SESSION_STATUS WHERE LOCATE('LOCKSTEP_EVENT_ROW_', VARIABLE_NAME) = 1
ORDER BY VARIABLE_NAME;
