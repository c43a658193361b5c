CREATE TEMPORARY FUNCTION mask_email AS 'com.example.MaskEmail';
