SET 'table.local-time-zone' = 'UTC';

INSERT INTO revenue
SELECT customer.country, DATE_FORMAT(ordered_at_ltz, 'yyyy-MM-dd HH:00'), SUM(total)
FROM orders
GROUP BY customer.country, DATE_FORMAT(ordered_at_ltz, 'yyyy-MM-dd HH:00');
